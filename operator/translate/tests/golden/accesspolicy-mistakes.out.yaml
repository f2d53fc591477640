configs:
  shop/web:
    accessPolicies:
      shop/anonymous:
        fault:
          message: "`authorization.deny[0].methods[0]` is `delete`: use a method in upper case, such as GET or POST"
          reason: Invalid
        inheritsIdentity: true
      shop/body:
        fault:
          message: "`external.forwardBody` is not for `forwardAuth`, which asks with a GET: remove it"
          reason: Invalid
      shop/claims:
        fault:
          message: "`authorization.allow[0].claims[0].name` is `groups`, which no method of `authentication` provides: use `sub`. `authorization.deny[0].claims[0].anyOf` is empty: add a value"
          reason: Invalid
      shop/clients:
        audits: true
        fault:
          message: "`addresses.allow[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. `csrf.trustedOrigins[0]` is `https://*.example.com`: use a scheme, a host and an optional port, such as https://app.example.com, without a path or a wildcard"
          reason: Invalid
        isReplaceable: true
      shop/exempt:
        exempt:
        - path:
            type: PathPrefix
            value: /healthz
        fault:
          message: "`exempt[1]` has no condition, so it would exempt all requests: add one, such as `path`. `exempt[2].path.value` is `public`: use a path that begins with `/`. `exempt[3].path.value` is `/a/../b`: use a path without `//`, `%2F` and the segments `.` and `..`. The regular expression `(` in `exempt[4].path` cannot be used: unclosed group. `exempt[5].method` is `get`: use GET, HEAD, POST, PUT, DELETE, CONNECT, OPTIONS, TRACE or PATCH. `exempt[6].headers[0].name` is `a b`, which is not a valid name: use letters, digits and `-`. `exempt[7].headers[1].name` repeats `a`: remove one of the two. The regular expression `(` in `exempt[8].queryParams[0]` cannot be used: unclosed group"
          reason: Invalid
      shop/headers:
        fault:
          message: "`authentication.anyOf[0].clientCertificate.header` is `Content_Length`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[1].clientCertificate.header` is `Origin`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[2].clientCertificate.header` is `X-Forwarded-For`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[3].clientCertificate.header` is `Authorization`, which carries credentials: choose another header. The policy writes the header `x-api-key`, from which it also reads API keys: use two different headers"
          reason: Invalid
        writtenHeaders:
        - x_api_key
      shop/keys:
        fault:
          message: "`authentication.anyOf[0].apiKey.secretRefs[0]`: Secret `shop/empty` has no API key: add an entry with the name of a client and its key. `authentication.anyOf[0].apiKey.secretRefs[1]`: Secret `shop/blank` has an empty API key in `acme`: put the key there, or remove the entry. `authentication.anyOf[0].apiKey.secretRefs[2]`: Secret `shop/lines` has an API key in `acme` that a header cannot carry: use one line of text. `authentication.anyOf[0].apiKey.secretRefs[3]`: Secret `shop/twice` has the same API key in `zenith` as in `acme`: give each client its own key. `authentication.anyOf[0].apiKey.secretRefs[4]`: Secret `shop/tls` has the type kubernetes.io/tls: put the credentials into a Secret of type Opaque"
          reason: ReferenceUnresolved
      shop/layer4:
        fault:
          message: "`csrf` cannot protect a TCPRoute, which carries no HTTP requests: target it with a policy that has only `addresses`"
          reason: Invalid
      shop/methods:
        fault:
          message: "`authentication.anyOf[0]` needs exactly one of `basic`, `apiKey`, `clientCertificate`, `jwt` and `oidc`. `authentication.anyOf[1]` needs exactly one of `basic`, `apiKey`, `clientCertificate`, `jwt` and `oidc`. `authentication.anyOf[2].basic.realm` is `a\"b`: use printable ASCII characters other than `\"` and `\\`. `authentication.anyOf[3].apiKey.secretRefs` is empty: add a Secret. `authentication.anyOf[4].apiKey.from[0]` needs exactly one of `header` and `cookie`. `authentication.anyOf[5].apiKey.from[0].prefix` is only for a `header`: remove it. `authentication.anyOf[6].apiKey.from[0].cookie` is `a b`, which is not a valid name: use letters, digits and `-`. `authentication.anyOf[7].apiKey.from[0].header` is `Cookie`: name the cookie in `cookie` instead. `authentication.anyOf[8].apiKey.from[0].header` is `Host`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[9].apiKey.from[0].prefix` is ` b`: use printable ASCII that does not begin with a space"
          reason: Invalid
        writtenHeaders:
        - x-user
      shop/network:
        fault:
          message: "`addresses.deny[0]` is `office`: use a network such as 10.0.0.0/8 or 2001:db8::/32, or a single address"
          reason: Invalid
      shop/no-file:
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `shop/good` has no key `other` with an htpasswd file: add it, under the key `auth` if it has more than 16 KiB"
          reason: ReferenceUnresolved
      shop/no-grant:
        fault:
          message: "`external.backendRef` cannot be used. Service `auth/login` is in another namespace: create a ReferenceGrant in namespace `auth` that allows AccessPolicies in namespace `shop` to reference it"
          reason: RefNotPermitted
        writtenHeaders:
        - x-email
      shop/no-method:
        fault:
          message: "`authentication.anyOf` is empty: add a method, or remove `authentication`"
          reason: Invalid
      shop/no-secret:
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `shop/absent` does not exist: create it"
          reason: ReferenceUnresolved
        writtenHeaders:
        - x-user
      shop/no-service:
        fault:
          message: "`external.backendRef` cannot be used. Service `shop/absent` does not exist: create it"
          reason: BackendNotFound
      shop/no-user:
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `shop/plain` cannot be used because of `auth`: the file has no usable user; line 1 is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`"
          reason: ReferenceUnresolved
      shop/path:
        fault:
          message: "`external.forwardAuth.path` is `/auth#a`: use a percent-encoded path that begins with one `/`, without a fragment"
          reason: Invalid
      shop/prefix:
        fault:
          message: "`external.http.path` is invalid. The path \"/check?a\" contains characters that are not allowed in a path: percent-encode them"
          reason: Invalid
      shop/protocols:
        fault:
          message: "`external.http.allowedResponseHeaders[0]` is `Host`, which an AccessPolicy cannot use: choose another header. `external` needs exactly one of `forwardAuth`, `http` and `grpc`"
          reason: Invalid
        writtenHeaders:
        - x-email
      shop/sign-in:
        fault:
          message: "`external.forwardAuth.signIn.url` is `//login.example.com`: use a percent-encoded http or https URL, or a path that begins with one `/`, without a fragment"
          reason: Invalid
    backends:
      "shop/app:80":
        endpoints: []
    layer4Routes:
      TCPRoute/shop/db:
        attachments:
        - listener: db
        backends:
        - target:
            backend: shop/app:80
          weight: 1
        created: 0
        guards:
          levels:
          - - shop/layer4
    listeners:
      db:
        port: 5432
        protocol:
          type: tcp
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/anonymous
              - shop/body
              - shop/claims
              - shop/clients
              - shop/exempt
              - shop/headers
              - shop/keys
              - shop/methods
              - shop/network
              - shop/no-file
              - shop/no-grant
              - shop/no-method
              - shop/no-secret
              - shop/no-service
              - shop/no-user
              - shop/path
              - shop/prefix
              - shop/protocols
              - shop/sign-in
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
          name: main
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      db:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicies `shop/anonymous`, `shop/body`, `shop/claims`, `shop/clients`, `shop/exempt`, `shop/headers`, `shop/keys`, `shop/methods` and others apply"
    parent: Gateway shop/web
policies:
  AccessPolicy shop/anonymous:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authorization.deny[0].methods[0]` is `delete`: use a method in upper case, such as GET or POST. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/body:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardBody` is not for `forwardAuth`, which asks with a GET: remove it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/claims:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authorization.allow[0].claims[0].name` is `groups`, which no method of `authentication` provides: use `sub`. `authorization.deny[0].claims[0].anyOf` is empty: add a value. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/clients:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `addresses.allow[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. `csrf.trustedOrigins[0]` is `https://*.example.com`: use a scheme, a host and an optional port, such as https://app.example.com, without a path or a wildcard. The policy checks nothing"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/exempt:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `exempt[1]` has no condition, so it would exempt all requests: add one, such as `path`. `exempt[2].path.value` is `public`: use a path that begins with `/`. `exempt[3].path.value` is `/a/../b`: use a path without `//`, `%2F` and the segments `.` and `..`. The regular expression `(` in `exempt[4].path` cannot be used: unclosed group. `exempt[5].method` is `get`: use GET, HEAD, POST, PUT, DELETE, CONNECT, OPTIONS, TRACE or PATCH. `exempt[6].headers[0].name` is `a b`, which is not a valid name: use letters, digits and `-`. `exempt[7].headers[1].name` repeats `a`: remove one of the two. The regular expression `(` in `exempt[8].queryParams[0]` cannot be used: unclosed group. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/headers:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].clientCertificate.header` is `Content_Length`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[1].clientCertificate.header` is `Origin`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[2].clientCertificate.header` is `X-Forwarded-For`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[3].clientCertificate.header` is `Authorization`, which carries credentials: choose another header. The policy writes the header `x-api-key`, from which it also reads API keys: use two different headers. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/keys:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].apiKey.secretRefs[0]`: Secret `shop/empty` has no API key: add an entry with the name of a client and its key. `authentication.anyOf[0].apiKey.secretRefs[1]`: Secret `shop/blank` has an empty API key in `acme`: put the key there, or remove the entry. `authentication.anyOf[0].apiKey.secretRefs[2]`: Secret `shop/lines` has an API key in `acme` that a header cannot carry: use one line of text. `authentication.anyOf[0].apiKey.secretRefs[3]`: Secret `shop/twice` has the same API key in `zenith` as in `acme`: give each client its own key. `authentication.anyOf[0].apiKey.secretRefs[4]`: Secret `shop/tls` has the type kubernetes.io/tls: put the credentials into a Secret of type Opaque. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[0].apiKey.secretRefs[0]`: Secret `shop/empty` has no API key: add an entry with the name of a client and its key. `authentication.anyOf[0].apiKey.secretRefs[1]`: Secret `shop/blank` has an empty API key in `acme`: put the key there, or remove the entry. `authentication.anyOf[0].apiKey.secretRefs[2]`: Secret `shop/lines` has an API key in `acme` that a header cannot carry: use one line of text. `authentication.anyOf[0].apiKey.secretRefs[3]`: Secret `shop/twice` has the same API key in `zenith` as in `acme`: give each client its own key. `authentication.anyOf[0].apiKey.secretRefs[4]`: Secret `shop/tls` has the type kubernetes.io/tls: put the credentials into a Secret of type Opaque"
  AccessPolicy shop/layer4:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `csrf` cannot protect a TCPRoute, which carries no HTTP requests: target it with a policy that has only `addresses`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/methods:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0]` needs exactly one of `basic`, `apiKey`, `clientCertificate`, `jwt` and `oidc`. `authentication.anyOf[1]` needs exactly one of `basic`, `apiKey`, `clientCertificate`, `jwt` and `oidc`. `authentication.anyOf[2].basic.realm` is `a\"b`: use printable ASCII characters other than `\"` and `\\`. `authentication.anyOf[3].apiKey.secretRefs` is empty: add a Secret. `authentication.anyOf[4].apiKey.from[0]` needs exactly one of `header` and `cookie`. `authentication.anyOf[5].apiKey.from[0].prefix` is only for a `header`: remove it. `authentication.anyOf[6].apiKey.from[0].cookie` is `a b`, which is not a valid name: use letters, digits and `-`. `authentication.anyOf[7].apiKey.from[0].header` is `Cookie`: name the cookie in `cookie` instead. `authentication.anyOf[8].apiKey.from[0].header` is `Host`, which an AccessPolicy cannot use: choose another header. `authentication.anyOf[9].apiKey.from[0].prefix` is ` b`: use printable ASCII that does not begin with a space. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused. Warning: only the first `basic` in `authentication.anyOf` is used: put all users into one htpasswd file"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/network:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `addresses.deny[0]` is `office`: use a network such as 10.0.0.0/8 or 2001:db8::/32, or a single address. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/no-file:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].basic.secretRef`: Secret `shop/good` has no key `other` with an htpasswd file: add it, under the key `auth` if it has more than 16 KiB. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[0].basic.secretRef`: Secret `shop/good` has no key `other` with an htpasswd file: add it, under the key `auth` if it has more than 16 KiB"
  AccessPolicy shop/no-grant:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.backendRef` cannot be used. Service `auth/login` is in another namespace: create a ReferenceGrant in namespace `auth` that allows AccessPolicies in namespace `shop` to reference it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/RefNotPermitted: `external.backendRef` cannot be used. Service `auth/login` is in another namespace: create a ReferenceGrant in namespace `auth` that allows AccessPolicies in namespace `shop` to reference it"
  AccessPolicy shop/no-method:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf` is empty: add a method, or remove `authentication`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/no-secret:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].basic.secretRef`: Secret `shop/absent` does not exist: create it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[0].basic.secretRef`: Secret `shop/absent` does not exist: create it"
  AccessPolicy shop/no-service:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.backendRef` cannot be used. Service `shop/absent` does not exist: create it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/BackendNotFound: `external.backendRef` cannot be used. Service `shop/absent` does not exist: create it"
  AccessPolicy shop/no-user:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].basic.secretRef`: Secret `shop/plain` cannot be used because of `auth`: the file has no usable user; line 1 is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[0].basic.secretRef`: Secret `shop/plain` cannot be used because of `auth`: the file has no usable user; line 1 is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`"
  AccessPolicy shop/path:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.path` is `/auth#a`: use a percent-encoded path that begins with one `/`, without a fragment. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/prefix:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.http.path` is invalid. The path \"/check?a\" contains characters that are not allowed in a path: percent-encode them. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/protocols:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.http.allowedResponseHeaders[0]` is `Host`, which an AccessPolicy cannot use: choose another header. `external` needs exactly one of `forwardAuth`, `http` and `grpc`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/sign-in:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.signIn.url` is `//login.example.com`: use a percent-encoded http or https URL, or a path that begins with one `/`, without a fragment. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  shop/db:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/layer4` applies"
    parent: Gateway shop/web
