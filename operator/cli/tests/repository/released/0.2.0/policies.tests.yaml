# A file for `postern test` with the fields that are new in 0.2.0. All of its tests pass with policies.yaml.
- request: GET https://shop.example.com/pages
  http3: true
  expect: {settings: {cache: {defaultTTL: 1m}, balancing: {failover: true}, useClientProtocol: true}}
- request: GET https://shop.example.com/orders/health
  http2: true
  proxy: 10.0.0.1
  headers: {x-client: 198.51.100.1, x-team: red}
  expect: {headers: {x-team: red, x-user: null}}
- every: {backend: "shop/orders:80", gateway: shop/web, port: 443, host: "*.example.com", pathPrefix: /orders, method: GET}
  except: [{path: /orders/health}]
  exceptClients: [10.0.0.0/8]
  expect: {protection: login, scheme: https, namespace: shop, rateLimit: true}
