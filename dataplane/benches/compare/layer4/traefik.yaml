# ../traefik.yaml says how this file is read.
global: { checkNewVersion: false, sendAnonymousUsage: false }
log: { level: ERROR, filePath: $folder/traefik.log }
entryPoints:
  plain: { address: "127.0.0.1:$plain" }
  tls: { address: "127.0.0.1:$tls" }
  datagrams: { address: "127.0.0.1:$plain/udp" }
providers: { file: { filename: $config, watch: false } }

tcp:
  routers:
    plain: { entryPoints: [plain], rule: HostSNI(`*`), service: plain }
    secure: { entryPoints: [tls], rule: HostSNI(`localhost`), tls: { passthrough: true }, service: secure }
  services:
    plain: { loadBalancer: { servers: [{ address: "127.0.0.1:$backend" }] } }
    secure: { loadBalancer: { servers: [{ address: "127.0.0.3:$backend" }] } }
udp:
  routers:
    datagrams: { entryPoints: [datagrams], service: datagrams }
  services:
    datagrams: { loadBalancer: { servers: [{ address: "127.0.0.1:$backend" }] } }
