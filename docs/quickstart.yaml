# A Gateway for a café, and the routes of two teams that share it. Serve it with
#   postern serve -f quickstart.yaml --dev
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: web
  namespace: cafe
spec:
  gatewayClassName: postern
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      hostname: cafe.localhost
---
# The menu team sends 10 % of the requests to a new version, and all requests with the header x-beta.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: menu
  namespace: cafe
spec:
  parentRefs:
    - name: web
  hostnames:
    - cafe.localhost
  rules:
    - matches:
        - path: { type: PathPrefix, value: /menu }
      backendRefs:
        - { name: menu-v1, port: 8080, weight: 90 }
        - { name: menu-v2, port: 8080, weight: 10 }
    - matches:
        - path: { type: PathPrefix, value: /menu }
          headers:
            - { name: x-beta, value: please }
      backendRefs:
        - { name: menu-v2, port: 8080 }
    - matches:
        - path: { type: Exact, value: /carte }
      filters:
        - type: RequestRedirect
          requestRedirect:
            path: { type: ReplaceFullPath, replaceFullPath: /menu }
            statusCode: 301
---
# The orders team's backend does not expect the prefix /api, so the route removes it.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: orders
  namespace: cafe
spec:
  parentRefs:
    - name: web
  hostnames:
    - cafe.localhost
  rules:
    - matches:
        - path: { type: PathPrefix, value: /api/orders }
      filters:
        - type: URLRewrite
          urlRewrite:
            path: { type: ReplacePrefixMatch, replacePrefixMatch: /orders }
        - type: RequestHeaderModifier
          requestHeaderModifier:
            set:
              - { name: x-team, value: orders }
      backendRefs:
        - { name: orders, port: 8080 }
---
apiVersion: v1
kind: Service
metadata:
  name: menu-v1
  namespace: cafe
spec:
  ports:
    - port: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: menu-v2
  namespace: cafe
spec:
  ports:
    - port: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: cafe
spec:
  ports:
    - port: 8080
