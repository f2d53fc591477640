# Tests for the routes of the menu team. Run them with
#   postern test -f quickstart.yaml quickstart.tests.yaml
- request: GET http://cafe.localhost/menu
  expect: { route: cafe/menu rule 0, backend: cafe/menu-v1:8080 }
- request: GET http://cafe.localhost/menu/today
  headers: { x-beta: please }
  expect: { backend: cafe/menu-v2:8080 }
- request: GET http://cafe.localhost/carte
  expect: { status: 301, location: http://cafe.localhost/menu }
- request: GET http://cafe.localhost/menus
  expect: { status: 404 }
