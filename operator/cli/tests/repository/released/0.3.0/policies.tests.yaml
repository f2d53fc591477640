# A file for `postern test` with the settings that are new in 0.3.0. All of its tests pass with policies.yaml.
- request: GET http://shop.example.com/pages
  expect: {backend: "shop/app:80", protection: open, settings: {cache: {generation: 7, ignoreCookies: [_ga*, theme], maxTTL: 1h}}}
- request: GET http://shop.example.com/orders
  expect: {route: shop/app rule 0, protection: login}
- every: {host: shop.example.com, pathPrefix: /orders}
  expect: {protection: login}
