# Options restrict the versions, suites and groups of each listener. What is not supported is left out with a warning, and only a
# listener that no client could use is refused. The certificate has an ECDSA key.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - name: modern
    port: 443
    protocol: HTTPS
    hostname: modern.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "TLSv1.3"
        postern.dev/tls-groups: "secp384r1,X25519"
  - name: nginx
    port: 443
    protocol: HTTPS
    hostname: nginx.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "1.2"
        postern.dev/tls-cipher-suites: "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:DHE-RSA-AES256-GCM-SHA384:!aNULL"
        postern.dev/tls-groups: "X25519MLKEM768:X448:prime256v1"
  - name: old-version
    port: 443
    protocol: HTTPS
    hostname: old-version.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "1.0"
  - name: only-tls13-suites
    port: 443
    protocol: HTTPS
    hostname: only-tls13-suites.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-cipher-suites: "TLS_AES_256_GCM_SHA384"
  - name: other-key
    port: 443
    protocol: HTTPS
    hostname: other-key.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-cipher-suites: "ECDHE-RSA-AES128-GCM-SHA256"
  - name: unused-suites
    port: 443
    protocol: HTTPS
    hostname: unused-suites.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "1.3"
        postern.dev/tls-cipher-suites: "ECDSA+CHACHA20"
  - name: auto
    port: 443
    protocol: HTTPS
    hostname: auto.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-groups: "auto"
  - name: only-hybrid
    port: 443
    protocol: HTTPS
    hostname: only-hybrid.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-groups: "x25519mlkem768"
  - name: no-suite-of-group
    port: 443
    protocol: HTTPS
    hostname: no-suite-of-group.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-groups: "X25519MLKEM768"
        postern.dev/tls-cipher-suites: "HIGH:TLS_AES_128_CCM_SHA256"
  - name: bad-version
    port: 443
    protocol: HTTPS
    hostname: bad-version.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "1.4"
  - name: no-suite
    port: 443
    protocol: HTTPS
    hostname: no-suite.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-cipher-suites: "AES128-SHA:RC4"
  - name: no-group
    port: 443
    protocol: HTTPS
    hostname: no-group.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-groups: "secp521r1"
  - name: no-suite-of-version
    port: 443
    protocol: HTTPS
    hostname: no-suite-of-version.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-min-version: "1.3"
        postern.dev/tls-cipher-suites: "HIGH:TLS_AES_128_CCM_SHA256"
  - name: no-suite-of-key
    port: 443
    protocol: HTTPS
    hostname: no-suite-of-key.example
    tls:
      certificateRefs: [{name: a}]
      options:
        postern.dev/tls-cipher-suites: "aRSA:TLS_AES_128_CCM_SHA256"
  - {name: ended, port: 444, protocol: TLS, tls: {certificateRefs: [{name: a}], options: {postern.dev/tls-min-version: "1.3"}}}
  - {name: passed, port: 445, protocol: TLS, tls: {mode: Passthrough, options: {postern.dev/tls-min-version: "1.3"}}}
---
apiVersion: v1
kind: Secret
metadata: {name: a, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.example", tls.key: "@key a.example"}
