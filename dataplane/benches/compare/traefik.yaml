# Traefik as a peer. It reads this file twice: for its own settings, and from `http` on for its routes.
# GOGC keeps its default: a higher one saves little CPU time, and adds much to the memory of connections.
global: { checkNewVersion: false, sendAnonymousUsage: false }
log: { level: ERROR, filePath: $folder/traefik.log }
# Its faster proxy for backends with HTTP/1.1.
experimental: { fastProxy: {} }
entryPoints:
  plain: { address: "127.0.0.1:$plain" }
  tls: { address: "127.0.0.1:$tls", http: { tls: {} } }
providers: { file: { filename: $config, watch: false } }

http:
  routers:
    calls: { rule: PathPrefix(`/bench.Calls/`), service: calls }
    sockets: { rule: PathPrefix(`/socket`), service: sockets }
    all: { rule: PathPrefix(`/`), middlewares: [all], service: backend }
    $routers
  middlewares:
    all: { headers: { customRequestHeaders: { X-Bench: "yes" } } }
    $middlewares
  services:
    backend: { loadBalancer: { servers: [{ url: "http://127.0.0.1:$backend" }] } }
    calls: { loadBalancer: { servers: [{ url: "h2c://127.0.0.6:$backend" }] } }
    sockets: { loadBalancer: { servers: [{ url: "http://127.0.0.7:$backend" }] } }
tls:
  stores: { default: { defaultCertificate: { certFile: $keys/server.pem, keyFile: $keys/server.key } } }
  # Go has no setting for the ciphers of TLS 1.3. The clients offer only one.
  options: { default: { minVersion: VersionTLS13 } }
