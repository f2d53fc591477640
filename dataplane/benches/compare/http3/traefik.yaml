# ../traefik.yaml says how this file is read.
global: { checkNewVersion: false, sendAnonymousUsage: false }
log: { level: ERROR, filePath: $folder/traefik.log }
experimental: { fastProxy: {} }
entryPoints:
  plain: { address: "127.0.0.1:$plain" }
  tls: { address: "127.0.0.1:$tls", http: { tls: {} }, http3: {} }
providers: { file: { filename: $config, watch: false } }

http:
  routers:
    all: { rule: PathPrefix(`/`), middlewares: [all], service: backend }
  middlewares:
    all: { headers: { customRequestHeaders: { X-Bench: "yes" } } }
  services:
    backend: { loadBalancer: { servers: [{ url: "http://127.0.0.1:$backend" }] } }
tls:
  stores: { default: { defaultCertificate: { certFile: $keys/server.pem, keyFile: $keys/server.key } } }
