# Helm sorts by kind: Secret, AccessPolicy, HTTPRoute, ListenerSet. An upgrade creates and edits in that order, and then deletes in it.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: certificate-{{ .Values.certificate }}
stringData:
  tls.crt: {{ quote .Values.chain }}
  tls.key: {{ quote .Values.key }}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata:
  name: staff-{{ .Values.policy }}
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: admin-{{ .Values.route }}
  authentication:
    anyOf:
      - apiKey:
          secretRefs: [{ name: keys }]
          header: X-Policy-{{ .Values.policy }}
---
# The rule does not require its policy, so it is open whenever no policy targets it.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: admin-{{ .Values.route }}
spec:
  parentRefs: [{ name: web }, { kind: ListenerSet, name: shop }]
  hostnames: [shop.example.com]
  rules:
    - matches: [{ path: { value: /admin } }]
      filters:
        - type: ResponseHeaderModifier
          responseHeaderModifier:
            set: [{ name: X-Route, value: "{{ .Values.route }}" }]
      backendRefs: [{ name: echo, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: open
spec:
  parentRefs: [{ name: web }, { kind: ListenerSet, name: shop }]
  hostnames: [shop.example.com]
  rules:
    - backendRefs: [{ name: echo, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: shop
spec:
  parentRef: { name: web }
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      hostname: shop.example.com
      tls:
        certificateRefs:
          - name: certificate-{{ .Values.certificate }}
