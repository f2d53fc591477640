# Rate limits.
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: api, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open, sectionName: all}]
  targetSelectors:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute, matchLabels: {}, matchExpressions: [{key: tier, operator: NotIn, values: [free]}]}
  mode: Enforce
  scope: Gateway
  headers: Standard
  statusCode: 503
  sharedCounters: true
  service: {backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}, domain: shop, timeout: 50ms, onFailure: Deny}
  limits:
    - {name: busy, concurrent: 8}
    - name: probes
      match:
        - path: {type: Exact, value: /health}
          method: GET
          headers: [{type: Exact, name: x-probe, value: kubelet}]
          queryParams: [{type: Exact, name: deep, value: all}]
      exemptAddresses: [192.0.2.0/24]
      key: [client.address]
      addressPrefix: {ipv4: 24, ipv6: 48}
      requests: 30
      per: 1m
      burst: 10
      maxKeys: 1000
