# A file for `postern test` with every field of 0.1.0. All of its tests pass with shop.yaml.
- request: GET http://app.shop.test/api/users
  headers: {x-version: v2}
  gateway: shop/web
  expect: {route: shop/app rule 2, backend: shop/green:8080}
- request: GET http://app.shop.test/v1/users?page=2
  expect: {route: shop/app, path: /api/users?page=2, host: app.shop.test}
- request: GET http://app.shop.test/old
  expect: {status: 301, location: http://app.shop.test/api/v1}
