# Only the shop and its API are public.
- every: {}
  except: [{backend: shop/storefront}, {backend: shop/canary}, {backend: shop/api}]
  expect: {protection: restricted}
- every: {backend: shop/admin}
  expect: {protection: login, scheme: https}
- every: {backend: shop/reports}
  expect: {policy: edge/office}
- every: {backend: shop/api}
  expect: {rateLimit: true, scheme: https}
# Each host is served.
- request: GET https://shop.example.com/
  expect: {backend: "shop/storefront:80", protection: open}
- request: GET https://api.example.com/v1/orders
  expect: {backend: "shop/api:80", path: /v1/orders, protection: open}
- request: GET https://admin.example.com/
  client: 192.0.2.10
  user: ada
  expect: {backend: "shop/admin:80", verdict: admitted}
- request: GET https://reports.corp.example.com/
  client: 192.0.2.10
  expect: {backend: "shop/reports:80", verdict: admitted}
- request: GET https://reports.corp.example.com/
  client: 203.0.113.7
  expect: {verdict: refused}
