# Which listeners offer HTTP/3, and what the others say.
given:
  allParameters: true
  observed:
    edge/web:
      addresses: [192.0.2.1]
      acknowledgedGeneration: 1
      acknowledgedListenerSets: {edge/team: 1}
      failedPorts: {449/udp: "cannot bind 0.0.0.0:449: address in use"}
    edge/to-udp: {addresses: [192.0.2.3], acknowledgedGeneration: 1}
    edge/shared: {addresses: [192.0.2.4], acknowledgedGeneration: 1, acknowledgedListenerSets: {edge/guest: 1}}
    edge/advertised: {addresses: [192.0.2.2], acknowledgedGeneration: 1}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: web, namespace: edge}
spec:
  dataPlane: {http3: {}, trustedProxies: [10.0.0.0/8], proxyProtocol: {ports: [80, 445]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: edge, generation: 1}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: web}}
  allowedListeners: {namespaces: {from: Same}}
  tls:
    frontend:
      default: {}
      perPort: [{port: 446, tls: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}}}]
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: offered, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: beside-udp, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: udp, port: 444, protocol: UDP}
  - {name: proxied, port: 445, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: mutual, port: 446, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: old-tls, port: 447, protocol: HTTPS, tls: {certificateRefs: [{name: tls}], options: {postern.dev/tls-cipher-suites: "ECDHE-ECDSA-AES128-GCM-SHA256:TLS_AES_128_CCM_SHA256"}}}
  - {name: http1, port: 448, protocol: HTTPS, tls: {certificateRefs: [{name: tls}], options: {postern.dev/alpn: http/1.1}}}
  - {name: taken, port: 449, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: team, namespace: edge, generation: 1}
spec:
  parentRef: {name: web}
  listeners: [{name: offered, port: 450, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: advertised, namespace: edge}
spec:
  dataPlane: {http3: {advertisedPort: 443}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: advertised, namespace: edge, generation: 1}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: advertised}}
  listeners:
  - {name: first, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: second, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: invalid, namespace: edge}
spec:
  dataPlane: {http3: {advertisedPort: 70000}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: invalid, namespace: edge, generation: 1}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: invalid}}
  listeners:
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
---
# No client is sent to a UDP listener.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: to-udp, namespace: edge, generation: 1}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: advertised}}
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: udp, port: 443, protocol: UDP}
---
# A ListenerSet does not get the advertised port of its Gateway.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: shared, namespace: edge, generation: 1}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: advertised}}
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: guest, namespace: edge, generation: 1}
spec:
  parentRef: {name: shared}
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]
---
apiVersion: v1
kind: Secret
metadata: {name: tls, namespace: edge}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.example", tls.key: "@key a.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: edge}
data: {ca.crt: "@certificate ca.example"}
