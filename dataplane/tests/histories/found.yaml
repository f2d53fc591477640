# Shrunk histories that have shown a fault. They stay here, since each change of the grammar gives the seeds other steps.

a pod that refuses a queued request returns:
  - service: [a, {limits: {requests: 1, pending: 2, isPerEndpoint: true}}]
  - pod: [a, 1, add]
  - open: {}
  - open: {}
  - open: {}
  - pod: [a, 2, addRefusing]

a backend without routes keeps its limits:
  - service: [a, {limits: {connections: 1, pending: 2}}]
  - open: {}
  - open: {}
  - route: [one, {switch: b}]

a backend that returns keeps its counts:
  - service: [a, {limits: {requests: 1, pending: 0}}]
  - open: {}
  - route: [one, {switch: b}]
  - route: [one, {switch: a}]
  - open: {}

a queued request uses the TLS that was turned on meanwhile:
  - service: [a, {limits: {requests: 1, pending: 4}}]
  - open: {}
  - open: {}
  - service: [a, {tls: {hostname: pod.test, authorities: [], verify: none}}]

a stream keeps no old backend:
  - service: [a, {loadBalancing: {algorithm: {consistentHash: [http.request.header.x-id]}}}]
  - open: {via: webSocket, reply: stream}
  - pod: [a, 1, add]

a queued body is freed when its claim is revoked:
  - route: [one, {traffic: {requestBuffer: 2097152}}]
  - route: [quiet, {traffic: {requestBuffer: 65536}}]
  - service: [a, {limits: {connections: 1, pending: 4}}]
  - open: {}
  - open: {upload: 2097152}
  - open: {route: quiet, upload: 30000, reply: ok}

a connection that takes no more streams makes way:
  - service: [a, {limits: {connections: 1, pending: 2}}]
  - service: [a, {protocol: h2c}]
  - service: [a, {connection: {maxRequests: 1}}]
  - open: {}
  - open: {}

a request gives up its place before it asks for its error page:
  - service: [a, {limits: {connections: 1, pending: 2}}]
  - route:
      - one
      - traffic:
          errorResponses:
            - {statuses: [400-599], from: backend, action: {service: {backend: "noisy/a:80", protocol: http1, path: /page}}}
  - open: {reply: unavailable}

a request that waits for a connection does not stop the streams behind it:
  - service: [a, {limits: {connections: 1, pending: 2}}]
  - service: [a, {protocol: h2c}]
  - open: {reply: stream}
  - open: {via: webSocket}
  - open: {}

an idle connection of another protocol does not keep traffic from its endpoint:
  - service: [a, {limits: {connections: 2, pending: 2}}]
  - open: {reply: ok}
  - pod: [a, 1, add]
  - pod: [a, 0, refuse]
  - service: [a, {protocol: h2c}]
  - open: {reply: ok}

a client that leaves behind its upload is noticed during authorization:
  - route: [one, {access: {external: {forwardAuth: {backend: "noisy/guard:80", path: /authorize}}}}]
  - pod: [guard, 0, freeze]
  - open: {upload: 30000}
  - cancel: 0

a client that leaves behind its upload is noticed while its error page is fetched:
  - route:
      - one
      - traffic:
          errorResponses:
            - {statuses: [400-599], from: any, action: {service: {backend: "noisy/b:80", protocol: http1, path: /page}}}
  - pod: [a, 0, remove]
  - pod: [b, 0, freeze]
  - open: {upload: 30000}
  - cancel: 0

a health check that hangs keeps no old backend:
  - pod: [a, 0, freeze]
  - service:
      - a
      - health: {active: {grpc: {host: pod.test}, interval: 700, timeout: 3600000, failures: 1, successes: 1}}
  - open: {route: two, reply: ok}
  - pause
  - pod: [a, 1, add]

a queued request tries another pod after the limits are removed:
  - service: [a, {limits: {requests: 1, pending: 4}}]
  - service: [a, {loadBalancing: {algorithm: roundRobin}}]
  - open: {}
  - open: {}
  - open: {}
  - pod: [a, 1, addRefusing]
  - service: [a, {limits: null}]

a refresh that hangs keeps no old backend:
  - service: [a, {loadBalancing: {algorithm: roundRobin}}]
  - route:
      - one
      - access:
          authentication:
            - claimHeaders: [{claim: email, header: x-email}]
              method:
                oidc:
                  callbackPath: /noisy/one/callback
                  clientId: shop
                  logoutPath: /noisy/one/logout
                  provider: {backend: "noisy/provider:80", issuer: "https://id.test/provider", protocol: http1}
                  scopes: [openid]
                  session: {ttl: 3600000}
  - logIn
  - expire
  - pod: [provider, 0, freeze]
  - open: {}
  - cancel: 0
  - pod: [a, 1, add]

a stream that fills the cache keeps no old backend:
  - service: [a, {limits: {isPerEndpoint: true, pending: 4, requests: 4}}]
  - route: [one, {traffic: {cache: {maxObject: 4096}}}]
  - open: {route: one, shared: fresh}
  - pod: [a, 0, remove]
  - release: [0, stream]

an upload that watches a pooled connection reaches its pod in the same step:
  - route: [one, {access: {addresses: {allow: [127.0.0.0/8]}}}]
  - pod: [a, 1, add]
  - open: {upload: 2097152}
  - open: {upload: 30000}
  - release: [1, notFound]
  - open: {upload: 2097152}
  - pod: [a, 1, remove]
