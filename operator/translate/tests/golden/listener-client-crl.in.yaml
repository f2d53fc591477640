# Listeners read `ca.crl` unless they opt out, and are refused if it is unreadable. With the option `true`, it has to be there.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: All}}
  tls:
    frontend:
      default: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: listed}, {group: "", kind: ConfigMap, name: plain}]}}
      perPort:
      - {port: 444, tls: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: plain}]}}}
      - {port: 445, tls: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: listed}, {group: "", kind: ConfigMap, name: broken}]}}}
      - {port: 446, tls: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: text}]}}}
      - {port: 447, tls: {}}
  listeners:
  - {name: checked, port: 443, protocol: HTTPS, hostname: a.example, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
  - {name: unchecked, port: 443, protocol: HTTPS, hostname: b.example, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "false"}}}
  - {name: missing, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
  - {name: broken, port: 445, protocol: HTTPS, hostname: a.example, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
  - {name: by-default, port: 443, protocol: HTTPS, hostname: c.example, tls: {certificateRefs: [{name: a}]}}
  - {name: without-lists, port: 444, protocol: HTTPS, hostname: a.example, tls: {certificateRefs: [{name: a}]}}
  - {name: broken-by-default, port: 445, protocol: HTTPS, hostname: d.example, tls: {certificateRefs: [{name: a}]}}
  - {name: ignoring, port: 445, protocol: HTTPS, hostname: b.example, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "false"}}}
  - {name: no-pem, port: 446, protocol: HTTPS, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
  - {name: no-validation, port: 447, protocol: HTTPS, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
  - {name: bad-value, port: 448, protocol: HTTPS, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "yes"}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: more, namespace: tenant}
spec:
  parentRef: {name: web, namespace: shop}
  listeners:
  - {name: broken, port: 445, protocol: HTTPS, hostname: c.example, tls: {certificateRefs: [{name: a}], options: {postern.dev/client-crl: "true"}}}
---
apiVersion: v1
kind: Secret
metadata: {name: a, namespace: tenant}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.example", tls.key: "@key a.example"}
---
apiVersion: v1
kind: Secret
metadata: {name: a, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.example", tls.key: "@key a.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: listed, namespace: shop}
data: {ca.crt: "@certificate listed.example", ca.crl: "@crl listed.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: plain, namespace: shop}
data: {ca.crt: "@certificate plain.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: broken, namespace: shop}
data: {ca.crt: "@certificate broken.example", ca.crl: "-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: text, namespace: shop}
data: {ca.crt: "@certificate text.example", ca.crl: "revoked: none"}
