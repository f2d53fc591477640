# A file for `postern test` with the settings that are new in 0.4.0. All of its tests pass with policies.yaml.
- request: GET http://shop.example.com/v1
  client: 192.0.2.1
  expect: {backend: "shop/small:80", protection: restricted, limits: [platform/company/rate]}
- every: {class: postern}
  expect: {policy: platform/company, rateLimit: true}
