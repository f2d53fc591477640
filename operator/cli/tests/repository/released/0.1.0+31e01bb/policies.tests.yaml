# A file for `postern test` with every field. All of its tests pass with policies.yaml.
- request: POST https://shop.example.com/orders?c=d
  headers: {x-a: b}
  gateway: shop/web
  client: 198.51.100.1
  user: ada
  claims: {tenant: red}
  expect:
    route: shop/app rule 4
    backend: shop/app:80
    protection: login
    verdict: admitted
    policies: {shop/orders: admitted, shop/grpc: null}
    limits: [shop/all/total, shop/api/per-client, shop/api/uploads]
    settings: {timeouts: {request: 30s}}
- request: GET https://shop.example.com/orders
  client: 192.0.2.1
  expect: {verdict: refused, status: 403}
- request: GET https://shop.example.com/api/users
  expect: {path: /users, host: shop.example.com, protection: open}
- request: GET https://shop.example.com/old/cart
  expect: {status: 308, location: "https://shop.example/cart"}
