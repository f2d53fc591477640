# With `authRequest`, texts are templates. A mistake in any of them closes the policy.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: plain, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, authRequest: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth:
      path: /auth?host=%{server.address}
      allowedResponseHeaders: [X-User, Authorization]
      signIn: {url: "%{url.scheme}://login.example/#/start?rd=%{url.target|escape}"}
      authRequest:
        host: "%{server.address}:8443"
        method: POST
        headers: [{name: X-Forwarded-Proto, value: "%{url.scheme}"}, {name: Cookie, value: ""}]
        alwaysSetCookie: true
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: bad-path, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: "/auth?%{uri}", authRequest: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: bad-host, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, authRequest: {host: a/b}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: bad-page, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, authRequest: {}, signIn: {url: "ftp://a/"}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: control-header, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, authRequest: {headers: [{name: Host, value: a}]}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: repeated-header, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, authRequest: {headers: [{name: X-A, value: a}, {name: x-a, value: b}]}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-template, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /auth, signIn: {url: "%{url.scheme}://a/"}}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: shop}
spec: {ports: [{port: 80}]}
