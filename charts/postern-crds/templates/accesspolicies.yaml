# Made of operator/api/src/types/own: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    gateway.networking.k8s.io/policy: Inherited
  name: accesspolicies.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: AccessPolicy
    plural: accesspolicies
    singular: accesspolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.targetRefs[*].name
      name: Target
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.type=="Accepted")].status
      name: Accepted
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.type=="Programmed")].status
      name: Programmed
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.status=="False")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: "Who may use Gateways, listeners, ListenerSets, routes and rules: client networks, logins, tokens, passwords, API keys, client certificates and external authorization."
        properties:
          spec:
            description: "Checks that a request has to pass. Policies add up: every policy from the GatewayClass down to the rule must admit the request."
            properties:
              additive:
                description: "Whether this policy adds to a `replaceable` one at a higher level, instead of taking its place. Default: `false`."
                type: boolean
              addresses:
                description: "The networks that clients may come from. This is the only check that applies to TCP, TLS and UDP routes. Default: any."
                nullable: true
                properties:
                  allow:
                    description: "Networks such as `10.0.0.0/8`, or single addresses. If this is set, all other addresses are denied, so `[]` denies everyone. Default: all addresses that are not denied."
                    items:
                      maxLength: 49
                      minLength: 2
                      type: string
                    maxItems: 20000
                    nullable: true
                    type: array
                  deny:
                    description: "Networks or single addresses that are denied. Default: none."
                    items:
                      maxLength: 49
                      minLength: 2
                      type: string
                    maxItems: 20000
                    type: array
                type: object
              authentication:
                description: "The credentials that clients must present. Default: none."
                nullable: true
                properties:
                  anyOf:
                    description: "The accepted methods. The first one whose credential the request carries decides: a wrong credential gets 401, even if a later method would accept the request."
                    items:
                      description: One method. Exactly one field must be set.
                      properties:
                        apiKey:
                          description: "An API key. Default: none."
                          properties:
                            forwardCredential:
                              description: "Whether the backend also gets the key. Default: `false`."
                              type: boolean
                            from:
                              description: "Where requests carry the key. Default: the header `X-API-Key`."
                              items:
                                description: >-
                                  A place for a credential in a request. Exactly one of `header` and `cookie`
                                  must be set.
                                properties:
                                  cookie:
                                    description: "The name of a cookie. Default: none."
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                  header:
                                    description: "The name of a header. Default: none."
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                  prefix:
                                    description: "Text in front of the credential in that header, such as `Bearer ` with its space. Its case does not matter. Default: none."
                                    maxLength: 64
                                    minLength: 1
                                    type: string
                                type: object
                                x-kubernetes-validations:
                                - message: exactly one of header and cookie must be set
                                  rule: has(self.header) != has(self.cookie)
                                - message: prefix cannot be set together with cookie
                                  rule: "!(has(self.prefix) && has(self.cookie))"
                              maxItems: 8
                              type: array
                            header:
                              description: "A header in which the backend gets the key's name. A header of that name from the client is always removed. Default: none."
                              maxLength: 256
                              pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                              type: string
                            secretRefs:
                              description: >-
                                The Secrets that hold the keys. Each entry of a Secret's data is one API key,
                                under the name of its client.
                              items:
                                description: A Secret in the same namespace.
                                properties:
                                  name:
                                    description: The name of the Secret.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                required:
                                - name
                                type: object
                              maxItems: 64
                              minItems: 1
                              type: array
                          required:
                          - secretRefs
                          type: object
                        basic:
                          description: "A user name and a password. Default: none."
                          properties:
                            forwardCredential:
                              description: "Whether the backend also gets the `Authorization` header. Default: `false`."
                              type: boolean
                            header:
                              description: "A header in which the backend gets the user's name. A header of that name from the client is always removed. Default: none."
                              maxLength: 256
                              pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                              type: string
                            realm:
                              description: "The realm that browsers show. Default: `Restricted`."
                              maxLength: 256
                              minLength: 1
                              type: string
                            secretRef:
                              description: The Secret that holds the users and the hashes of their passwords.
                              properties:
                                entryPerUser:
                                  description: "Whether each key of its data is the name of a user, with the hash of the password as its value. Default: `false`."
                                  type: boolean
                                key:
                                  description: "The key in its data. Default: the first of `auth`, `.htpasswd`, `htpasswd` and `users` that exists."
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  type: string
                                name:
                                  description: The name of the Secret.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                namespace:
                                  description: "Its namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                                  maxLength: 63
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                              required:
                              - name
                              type: object
                              x-kubernetes-validations:
                              - message: key cannot be set if entryPerUser is true
                                rule: "!(has(self.key) && has(self.entryPerUser) && self.entryPerUser)"
                          required:
                          - secretRef
                          type: object
                        clientCertificate:
                          description: "A client certificate that the listener has verified, with the Gateway's `tls.frontend` settings or with its own `tls.options`. Default: none."
                          properties:
                            header:
                              description: "A header in which the backend gets the certificate's principal, which is its first URI, or else its first DNS name, or else its subject. A header of that name from the client is always removed. Default: none."
                              maxLength: 256
                              pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                              type: string
                            refusalRedirect:
                              description: "An `http://` or `https://` URL to which those clients are redirected with 302 instead. Default: none."
                              maxLength: 2048
                              minLength: 1
                              type: string
                            refusalStatus:
                              description: "The status for clients that no method of the policy accepts. Default: `401`."
                              format: int32
                              maximum: 499
                              minimum: 400
                              type: integer
                            secretRef:
                              description: "Accepts only certificates that the listener has verified with this Secret, which it names in the option `postern.dev/client-ca-secret`. Default: any certificate that the listener has verified."
                              nullable: true
                              properties:
                                name:
                                  description: The name of the Secret.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                namespace:
                                  description: "Its namespace. Default: the policy's namespace."
                                  maxLength: 63
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                              required:
                              - name
                              type: object
                            subjectPattern:
                              description: "A regular expression that has to match the whole subject, which is written as in `CN=billing,O=Example`. Default: any subject."
                              maxLength: 1024
                              minLength: 1
                              nullable: true
                              type: string
                          type: object
                        jwt:
                          description: "A JSON Web Token. Of several such methods, the first one that has the token's issuer decides. Default: none."
                          properties:
                            acceptUnverifiedEmail:
                              description: "Whether rules, headers and rate limits use the claim `email` of a token with `email_verified: false`. Otherwise such a token is refused wherever a rule or a header names that claim. Set it only if users cannot choose their address. Default: `false`."
                              type: boolean
                            algorithms:
                              description: "The accepted signature algorithms. Default: those that fit the keys."
                              items:
                                description: A signature algorithm of JSON Web Tokens.
                                enum:
                                - RS256
                                - RS384
                                - RS512
                                - PS256
                                - PS384
                                - PS512
                                - ES256
                                - ES384
                                - EdDSA
                                - HS256
                                - HS384
                                - HS512
                                type: string
                              maxItems: 16
                              type: array
                            audiences:
                              description: "The audiences, one of which the claim `aud` must name. With `*`, the claim is not checked, so tokens for the issuer's other applications pass too. Default: none, so only tokens without `aud` pass."
                              items:
                                maxLength: 1024
                                minLength: 1
                                type: string
                              maxItems: 32
                              nullable: true
                              type: array
                            claimsToHeaders:
                              description: "Claims that the backend gets as headers. Headers of those names from the client are always removed. Default: none."
                              items:
                                description: A claim that the backend gets as a header.
                                properties:
                                  claim:
                                    description: >-
                                      The name of the claim. Dots lead into nested objects, as in
                                      `realm_access.roles`. A list is joined with commas.
                                    maxLength: 256
                                    minLength: 1
                                    type: string
                                  header:
                                    description: The name of the header.
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                required:
                                - claim
                                - header
                                type: object
                              maxItems: 32
                              type: array
                            clockSkew:
                              description: "The tolerance for clocks that differ, when `exp` and `nbf` are checked. Default: `60s`."
                              maxLength: 28
                              pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                              type: string
                            forwardCredential:
                              description: "Whether the backend also gets the token. Default: `false`."
                              type: boolean
                            from:
                              description: "Where requests carry the token. Default: the header `Authorization`, after `Bearer `."
                              items:
                                description: >-
                                  A place for a credential in a request. Exactly one of `header` and `cookie`
                                  must be set.
                                properties:
                                  cookie:
                                    description: "The name of a cookie. Default: none."
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                  header:
                                    description: "The name of a header. Default: none."
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                  prefix:
                                    description: "Text in front of the credential in that header, such as `Bearer ` with its space. Its case does not matter. Default: none."
                                    maxLength: 64
                                    minLength: 1
                                    type: string
                                type: object
                                x-kubernetes-validations:
                                - message: exactly one of header and cookie must be set
                                  rule: has(self.header) != has(self.cookie)
                                - message: prefix cannot be set together with cookie
                                  rule: "!(has(self.prefix) && has(self.cookie))"
                              maxItems: 8
                              type: array
                            issuer:
                              description: >-
                                The value that the claim `iss` must have. Without `keys`, it is also the URL at
                                which the keys are discovered.
                              maxLength: 1024
                              minLength: 1
                              type: string
                            keys:
                              description: "Where the keys are. Default: at the `jwks_uri` of the issuer's OpenID configuration."
                              properties:
                                secretRef:
                                  description: "The Secret that holds it, by default under the key `jwks`. Default: none."
                                  properties:
                                    key:
                                      description: "The key in its data. Default: the key that the enclosing field names."
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      type: string
                                    name:
                                      description: The name of the object.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                                url:
                                  description: "The URL from which data planes fetch it. Default: none."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                              type: object
                              x-kubernetes-validations:
                              - message: exactly one of url and secretRef must be set
                                rule: has(self.url) != has(self.secretRef)
                            provider:
                              description: "How data planes reach the issuer. Default: by the hostnames of its URLs, trusting the public CAs."
                              properties:
                                backendRef:
                                  description: "The backend that gets all requests of data planes to the provider, whatever host their URLs name. A BackendTLSPolicy turns on TLS. Default: none."
                                  properties:
                                    group:
                                      description: "The API group. Default: the empty group of Services."
                                      maxLength: 253
                                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                      type: string
                                    kind:
                                      description: "The kind. Default: `Service`."
                                      maxLength: 63
                                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                      type: string
                                    name:
                                      description: The name.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    namespace:
                                      description: "The namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      type: string
                                    port:
                                      description: "The port, which a Service needs. Default: none."
                                      format: int32
                                      maximum: 65535
                                      minimum: 1
                                      type: integer
                                  required:
                                  - name
                                  type: object
                                caCertificateRef:
                                  description: "The ConfigMap with the CAs that are trusted instead of the public ones, by default under the key `ca.crt`. Default: none."
                                  properties:
                                    key:
                                      description: "The key in its data. Default: the key that the enclosing field names."
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      type: string
                                    name:
                                      description: The name of the object.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                                tokenSecretRef:
                                  description: "The Secret with a bearer token for fetching the provider's configuration and keys, by default under the key `token`. The API server of Kubernetes asks for one. Default: none."
                                  properties:
                                    key:
                                      description: "The key in its data. Default: the key that the enclosing field names."
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      type: string
                                    name:
                                      description: The name of the object.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                              type: object
                              x-kubernetes-validations:
                              - message: "caCertificateRef cannot be set together with backendRef: give the backend a BackendTLSPolicy"
                                rule: "!(has(self.backendRef) && has(self.caCertificateRef))"
                            types:
                              description: "The types, one of which the token's header `typ` must name, such as `at+jwt`. Case and the prefix `application/` are ignored. Default: any type, or none."
                              items:
                                maxLength: 128
                                minLength: 1
                                type: string
                              maxItems: 8
                              minItems: 1
                              nullable: true
                              type: array
                          required:
                          - issuer
                          type: object
                        oidc:
                          description: "A login with OpenID Connect. Browsers that carry no credential are sent to the provider. A policy can have one such method. Default: none."
                          properties:
                            acceptUnverifiedEmail:
                              description: "Whether rules, headers and rate limits use the claim `email` of a token with `email_verified: false`. Otherwise such a token is refused wherever a rule or a header names that claim. Set it only if users cannot choose their address. Default: `false`."
                              type: boolean
                            callbackURL:
                              description: "One redirect URI for all hosts, such as `https://auth.example.com/oauth2/callback`. Its host must be within `session.cookieDomain`, and the policy must cover it. Default: `paths.callback` on each host."
                              maxLength: 2048
                              minLength: 1
                              type: string
                            claimsToHeaders:
                              description: "Claims of the user that the backend gets as headers. Headers of those names from the client are always removed. Default: none."
                              items:
                                description: A claim that the backend gets as a header.
                                properties:
                                  claim:
                                    description: >-
                                      The name of the claim. Dots lead into nested objects, as in
                                      `realm_access.roles`. A list is joined with commas.
                                    maxLength: 256
                                    minLength: 1
                                    type: string
                                  header:
                                    description: The name of the header.
                                    maxLength: 256
                                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                    type: string
                                required:
                                - claim
                                - header
                                type: object
                              maxItems: 32
                              type: array
                            clientID:
                              description: "The ID of the client that is registered with the provider. Exactly one of `clientID` and `clientIDRef` must be set. Default: none."
                              maxLength: 1024
                              minLength: 1
                              type: string
                            clientIDRef:
                              description: "The Secret with that ID, by default under the key `client-id`. The ID is not kept secret: browsers see it. Default: none."
                              properties:
                                key:
                                  description: "The key in its data. Default: the key that the enclosing field names."
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  type: string
                                name:
                                  description: The name of the object.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                            clientSecretRef:
                              description: "The Secret with the client's secret, by default under the key `client-secret`. Default: none, for a public client."
                              properties:
                                key:
                                  description: "The key in its data. Default: the key that the enclosing field names."
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  type: string
                                name:
                                  description: The name of the object.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                            endpoints:
                              description: "URLs that replace those in the issuer's OpenID configuration. With `authorization`, `token` and `keys`, that configuration is not fetched. Default: none."
                              properties:
                                authorization:
                                  description: "The URL in place of `authorization_endpoint`. Default: discovered."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                                endSession:
                                  description: "The URL in place of `end_session_endpoint`. Default: discovered."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                                keys:
                                  description: "The URL in place of `jwks_uri`. Default: discovered."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                                token:
                                  description: "The URL in place of `token_endpoint`. Default: discovered."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                                userInfo:
                                  description: "The URL in place of `userinfo_endpoint`. Default: discovered."
                                  maxLength: 2048
                                  minLength: 1
                                  type: string
                              type: object
                            forward:
                              description: "The token that the backend gets in `Authorization: Bearer`: `None`, `IDToken` or `AccessToken`. Default: `None`."
                              enum:
                              - None
                              - IDToken
                              - AccessToken
                              type: string
                            issuer:
                              description: The URL of the issuer, exactly as its OpenID configuration states it.
                              maxLength: 1024
                              minLength: 1
                              type: string
                            parameters:
                              description: "Further parameters of the authorization request, such as `prompt` or `audience`. The ID token has to meet `acr_values` and `max_age`. Default: none."
                              items:
                                description: A query parameter of the authorization request.
                                properties:
                                  name:
                                    description: Its name.
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    type: string
                                  value:
                                    description: Its value.
                                    maxLength: 1024
                                    type: string
                                required:
                                - name
                                - value
                                type: object
                              maxItems: 16
                              type: array
                            paths:
                              description: "The paths that the login answers itself. They must match a rule that the policy covers. Default: those of each field."
                              properties:
                                afterLogout:
                                  description: "The URL or path to which browsers go after the logout. It must be registered with the provider. Default: the provider's own page, or a short text."
                                  maxLength: 4096
                                  pattern: ^(/|[A-Za-z][-+.A-Za-z0-9]*://)[!-~]*$
                                  type: string
                                callback:
                                  description: "The path of the redirect URI, on the host that the browser has asked for. Default: `/oauth2/callback`."
                                  maxLength: 1024
                                  pattern: ^/[!-~]*$
                                  type: string
                                logout:
                                  description: "The path that ends the session, also at the provider if that supports it. Default: `/oauth2/logout`."
                                  maxLength: 1024
                                  pattern: ^/[!-~]*$
                                  type: string
                              type: object
                            provider:
                              description: "How data planes reach the provider. Default: by the hostnames of its URLs, trusting the public CAs."
                              properties:
                                backendRef:
                                  description: "The backend that gets all requests of data planes to the provider, whatever host their URLs name. A BackendTLSPolicy turns on TLS. Default: none."
                                  properties:
                                    group:
                                      description: "The API group. Default: the empty group of Services."
                                      maxLength: 253
                                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                      type: string
                                    kind:
                                      description: "The kind. Default: `Service`."
                                      maxLength: 63
                                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                      type: string
                                    name:
                                      description: The name.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                    namespace:
                                      description: "The namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      type: string
                                    port:
                                      description: "The port, which a Service needs. Default: none."
                                      format: int32
                                      maximum: 65535
                                      minimum: 1
                                      type: integer
                                  required:
                                  - name
                                  type: object
                                caCertificateRef:
                                  description: "The ConfigMap with the CAs that are trusted instead of the public ones, by default under the key `ca.crt`. Default: none."
                                  properties:
                                    key:
                                      description: "The key in its data. Default: the key that the enclosing field names."
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      type: string
                                    name:
                                      description: The name of the object.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                                tokenSecretRef:
                                  description: "The Secret with a bearer token for fetching the provider's configuration and keys, by default under the key `token`. The API server of Kubernetes asks for one. Default: none."
                                  properties:
                                    key:
                                      description: "The key in its data. Default: the key that the enclosing field names."
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      type: string
                                    name:
                                      description: The name of the object.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                              type: object
                              x-kubernetes-validations:
                              - message: "caCertificateRef cannot be set together with backendRef: give the backend a BackendTLSPolicy"
                                rule: "!(has(self.backendRef) && has(self.caCertificateRef))"
                            scopes:
                              description: "The scopes that are requested. `openid` is always added. Default: `profile` and `email`."
                              items:
                                maxLength: 256
                                minLength: 1
                                type: string
                              maxItems: 32
                              type: array
                            session:
                              description: "The lifetime and the cookies of sessions. Default: those of each field."
                              properties:
                                cookieDomain:
                                  description: "The domain of the cookies, so that its subdomains share one session. Default: only the requested host."
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  type: string
                                idle:
                                  description: "The time without a request after which a session ends. Default: none."
                                  maxLength: 28
                                  pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                                  type: string
                                  x-kubernetes-validations:
                                  - message: this duration must be longer than 0s
                                    rule: self.matches('[1-9]')
                                refresh:
                                  description: "Whether tokens are refreshed. With `false`, a session outlasts its tokens, so a disabled user can keep access until `ttl`, and no token can be forwarded. Default: `true`."
                                  type: boolean
                                secretRef:
                                  description: "A Secret with the keys of the cookies, of at least 32 bytes each. Its entry `current` encrypts, and all entries decrypt. Default: keys that the operator creates and rotates. Without `--state`, `postern serve` creates a new key at each start."
                                  properties:
                                    name:
                                      description: The name of the Secret.
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                                ttl:
                                  description: "The time after the login at which a session ends, however often its tokens were refreshed. Default: `24h`."
                                  maxLength: 28
                                  pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                                  type: string
                                  x-kubernetes-validations:
                                  - message: this duration must be longer than 0s
                                    rule: self.matches('[1-9]')
                              type: object
                            userInfo:
                              description: "`IfNeeded` asks the provider's UserInfo endpoint when the ID token lacks a claim that is used. `Never` relies on the ID token alone. Default: `IfNeeded`."
                              enum:
                              - IfNeeded
                              - Never
                              type: string
                          required:
                          - issuer
                          type: object
                          x-kubernetes-validations:
                          - message: exactly one of clientID and clientIDRef must be set
                            rule: has(self.clientID) != has(self.clientIDRef)
                          - message: callbackURL cannot be set together with paths.callback
                            rule: "!(has(self.callbackURL) && has(self.paths) && has(self.paths.callback))"
                          - message: callbackURL needs session.cookieDomain
                            rule: "!has(self.callbackURL) || (has(self.session) && has(self.session.cookieDomain))"
                          - message: a token cannot be forwarded if session.refresh is false
                            rule: "!(has(self.forward) && self.forward != 'None' && has(self.session) && has(self.session.refresh) && !self.session.refresh)"
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of basic, apiKey, clientCertificate, jwt and oidc must be set
                        rule: "(has(self.basic) ? 1 : 0) + (has(self.apiKey) ? 1 : 0) + (has(self.clientCertificate) ? 1 : 0) + (has(self.jwt) ? 1 : 0) + (has(self.oidc) ? 1 : 0) == 1"
                    maxItems: 8
                    minItems: 1
                    type: array
                required:
                - anyOf
                type: object
              authorization:
                description: "Rules on who may send which requests. Default: all requests are allowed."
                nullable: true
                properties:
                  allow:
                    description: "The requests that are allowed. `[]` allows none. Default: all requests that are not denied."
                    items:
                      description: A rule. It matches a request if all of its conditions hold.
                      properties:
                        addresses:
                          description: "Networks or single addresses, one of which must contain the client's address. Default: any address."
                          items:
                            maxLength: 49
                            minLength: 2
                            type: string
                          maxItems: 1024
                          minItems: 1
                          nullable: true
                          type: array
                        claims:
                          description: "Conditions on the identity that this policy's `authentication` has verified. All must hold. A policy without `authentication` reads the identity of the nearest policy above it, and requests get 500 if there is none. Default: none."
                          items:
                            description: A condition on one claim of an identity.
                            properties:
                              anyOf:
                                description: >-
                                  The values, one of which the claim must have. A list must contain one, and so
                                  must the keys of an object and the words of `scope` and `scp`.
                                items:
                                  maxLength: 1024
                                  type: string
                                maxItems: 256
                                minItems: 1
                                type: array
                              name:
                                description: "The name of the claim. Dots lead into nested objects, as in `realm_access.roles`. Without a token, the only claim is `sub`: the user's name, the API key's name or the certificate's principal."
                                maxLength: 256
                                minLength: 1
                                type: string
                              type:
                                description: "`Exact` compares the whole claim, `Prefix` its start, and `Suffix` its end, as in `@example.com`. Default: `Exact`."
                                enum:
                                - Exact
                                - Prefix
                                - Suffix
                                type: string
                            required:
                            - anyOf
                            - name
                            type: object
                          maxItems: 16
                          nullable: true
                          type: array
                        headers:
                          description: "Conditions on request headers. All must hold. Any client can send any header, unless a proxy in front replaces it. Default: none."
                          items:
                            description: >-
                              A condition on one request header. It does not hold for a request without that
                              header.
                            properties:
                              anyOf:
                                description: The values or regular expressions, one of which must match the whole value.
                                items:
                                  maxLength: 4096
                                  minLength: 1
                                  type: string
                                maxItems: 256
                                minItems: 1
                                type: array
                              name:
                                description: The name of the header.
                                maxLength: 256
                                pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                type: string
                              type:
                                description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                                enum:
                                - Exact
                                - RegularExpression
                                type: string
                            required:
                            - anyOf
                            - name
                            type: object
                          maxItems: 16
                          minItems: 1
                          nullable: true
                          type: array
                        methods:
                          description: "The methods, one of which the request must have. Default: any method."
                          items:
                            maxLength: 32
                            minLength: 1
                            type: string
                          maxItems: 32
                          nullable: true
                          type: array
                        paths:
                          description: "The paths, one of which the request must have. Default: any path."
                          items:
                            description: A condition on the path.
                            properties:
                              type:
                                description: "`Exact`, `PathPrefix` or `RegularExpression`, as in an HTTPRoute. Default: `PathPrefix`."
                                enum:
                                - Exact
                                - PathPrefix
                                - RegularExpression
                                type: string
                              value:
                                description: The path, prefix or regular expression.
                                maxLength: 1024
                                minLength: 1
                                type: string
                            required:
                            - value
                            type: object
                          maxItems: 64
                          nullable: true
                          type: array
                      type: object
                    maxItems: 64
                    nullable: true
                    type: array
                  deny:
                    description: "The requests that are denied. Default: none."
                    items:
                      description: A rule. It matches a request if all of its conditions hold.
                      properties:
                        addresses:
                          description: "Networks or single addresses, one of which must contain the client's address. Default: any address."
                          items:
                            maxLength: 49
                            minLength: 2
                            type: string
                          maxItems: 1024
                          minItems: 1
                          type: array
                        claims:
                          description: "Conditions on the identity that this policy's `authentication` has verified. All must hold. A policy without `authentication` reads the identity of the nearest policy above it, and requests get 500 if there is none. Default: none."
                          items:
                            description: A condition on one claim of an identity.
                            properties:
                              anyOf:
                                description: >-
                                  The values, one of which the claim must have. A list must contain one, and so
                                  must the keys of an object and the words of `scope` and `scp`.
                                items:
                                  maxLength: 1024
                                  type: string
                                maxItems: 256
                                minItems: 1
                                type: array
                              name:
                                description: "The name of the claim. Dots lead into nested objects, as in `realm_access.roles`. Without a token, the only claim is `sub`: the user's name, the API key's name or the certificate's principal."
                                maxLength: 256
                                minLength: 1
                                type: string
                              type:
                                description: "`Exact` compares the whole claim, `Prefix` its start, and `Suffix` its end, as in `@example.com`. Default: `Exact`."
                                enum:
                                - Exact
                                - Prefix
                                - Suffix
                                type: string
                            required:
                            - anyOf
                            - name
                            type: object
                          maxItems: 16
                          type: array
                        headers:
                          description: "Conditions on request headers. All must hold. Any client can send any header, unless a proxy in front replaces it. Default: none."
                          items:
                            description: >-
                              A condition on one request header. It does not hold for a request without that
                              header.
                            properties:
                              anyOf:
                                description: The values or regular expressions, one of which must match the whole value.
                                items:
                                  maxLength: 4096
                                  minLength: 1
                                  type: string
                                maxItems: 256
                                minItems: 1
                                type: array
                              name:
                                description: The name of the header.
                                maxLength: 256
                                pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                type: string
                              type:
                                description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                                enum:
                                - Exact
                                - RegularExpression
                                type: string
                            required:
                            - anyOf
                            - name
                            type: object
                          maxItems: 16
                          minItems: 1
                          type: array
                        methods:
                          description: "The methods, one of which the request must have. Default: any method."
                          items:
                            maxLength: 32
                            minLength: 1
                            type: string
                          maxItems: 32
                          type: array
                        paths:
                          description: "The paths, one of which the request must have. Default: any path."
                          items:
                            description: A condition on the path.
                            properties:
                              type:
                                description: "`Exact`, `PathPrefix` or `RegularExpression`, as in an HTTPRoute. Default: `PathPrefix`."
                                enum:
                                - Exact
                                - PathPrefix
                                - RegularExpression
                                type: string
                              value:
                                description: The path, prefix or regular expression.
                                maxLength: 1024
                                minLength: 1
                                type: string
                            required:
                            - value
                            type: object
                          maxItems: 64
                          type: array
                      type: object
                    maxItems: 64
                    type: array
                type: object
              csrf:
                description: "Refuses requests that change state if a browser sends them from another origin. `{}` turns it on. Default: off."
                nullable: true
                properties:
                  trustedOrigins:
                    description: "Other origins whose pages may send such requests, such as `https://app.example.com`. Default: none."
                    items:
                      maxLength: 300
                      type: string
                    maxItems: 64
                    type: array
                type: object
              exempt:
                description: "Requests that skip all checks of this policy. Other policies still apply to them. Default: none."
                items:
                  description: >-
                    Conditions on a request, as in the `hostnames` and `matches` of an HTTPRoute.
                    All must hold.
                  properties:
                    headers:
                      description: "Headers that the request must have. Any client can send any header. Default: none."
                      items:
                        description: A condition on a header or a query parameter.
                        properties:
                          name:
                            description: The name.
                            maxLength: 256
                            pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                            type: string
                          type:
                            description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                            enum:
                            - Exact
                            - RegularExpression
                            type: string
                          value:
                            description: The value or regular expression.
                            maxLength: 4096
                            minLength: 1
                            type: string
                        required:
                        - name
                        - value
                        type: object
                      maxItems: 16
                      nullable: true
                      type: array
                    hostnames:
                      description: "The hostnames, one of which the request must have, such as `login.example.com` or `*.example.com`. Default: any host."
                      items:
                        maxLength: 253
                        pattern: ^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      maxItems: 16
                      minItems: 1
                      nullable: true
                      type: array
                    method:
                      description: "The method, such as `GET`. Default: any method."
                      maxLength: 32
                      minLength: 1
                      nullable: true
                      type: string
                    path:
                      description: "The path. Default: any path."
                      nullable: true
                      properties:
                        type:
                          description: "`Exact`, `PathPrefix` or `RegularExpression`, as in an HTTPRoute. Default: `PathPrefix`."
                          enum:
                          - Exact
                          - PathPrefix
                          - RegularExpression
                          type: string
                        value:
                          description: The path, prefix or regular expression.
                          maxLength: 1024
                          minLength: 1
                          type: string
                      required:
                      - value
                      type: object
                    queryParams:
                      description: "Query parameters that the request must have. Default: none."
                      items:
                        description: A condition on a header or a query parameter.
                        properties:
                          name:
                            description: The name.
                            maxLength: 256
                            pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                            type: string
                          type:
                            description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                            enum:
                            - Exact
                            - RegularExpression
                            type: string
                          value:
                            description: The value or regular expression.
                            maxLength: 4096
                            minLength: 1
                            type: string
                        required:
                        - name
                        - value
                        type: object
                      maxItems: 16
                      nullable: true
                      type: array
                  type: object
                  x-kubernetes-validations:
                  - message: at least one of path, method, headers and queryParams must be set, or hostnames
                    rule: >-
                      has(self.hostnames) || has(self.path) || has(self.method) || (has(self.headers)
                      && size(self.headers) > 0) || (has(self.queryParams) && size(self.queryParams) >
                      0)
                maxItems: 64
                type: array
              exemptACMESolvers:
                description: "Whether the routes of ACME solvers, such as cert-manager's, skip all checks of this policy. Such a route matches only exact paths `/.well-known/acme-challenge/TOKEN`, without filters. Writing `false` turns off the policy's warning about renewals. Default: `false`."
                type: boolean
              external:
                description: "A service that is asked about each request that has passed the other checks. Default: none."
                nullable: true
                properties:
                  alternative:
                    description: "Whether the service is an alternative to `authentication`: it is asked only about requests without valid credentials, and can admit them. It cannot be combined with `oidc`, `authorization` or `onFailure: Allow`. Default: `false`."
                    type: boolean
                  backendRef:
                    description: The service.
                    properties:
                      group:
                        description: "The API group. Default: the empty group of Services."
                        maxLength: 253
                        pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      kind:
                        description: "The kind. Default: `Service`."
                        maxLength: 63
                        pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                        type: string
                      name:
                        description: The name.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: "The namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      port:
                        description: "The port, which a Service needs. Default: none."
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    required:
                    - name
                    type: object
                  cache:
                    description: "Reuses an admission for requests about which the service would get the same. With `forwardAuth.authRequest`, use its `cache` instead. Default: the service is asked about every request."
                    properties:
                      ignore:
                        description: "The parts of the URL that the service's decision does not depend on. Default: none."
                        items:
                          description: A part of a URL.
                          enum:
                          - Path
                          - Query
                          type: string
                        maxItems: 2
                        type: array
                        x-kubernetes-list-type: set
                      ttl:
                        description: >-
                          How long an admission is reused, up to `1h`. A revoked credential keeps working
                          for this time.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this duration must be longer than 0s
                          rule: self.matches('[1-9]')
                    required:
                    - ttl
                    type: object
                    x-kubernetes-validations:
                    - message: ttl cannot be longer than 1h
                      rule: duration(self.ttl) <= duration('1h')
                  forwardAuth:
                    description: "Asks as oauth2-proxy, Authelia and authentik expect: with a GET for a fixed path. Any 2xx status allows the request. Default: none."
                    properties:
                      allowedHeaders:
                        description: "The request headers that the service gets besides `Authorization`, `Cookie` and the forwarding headers. An entry may end with `*`. Default: all headers."
                        items:
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        maxItems: 64
                        type: array
                      allowedResponseHeaders:
                        description: "The headers of the service's response that the backend gets. Headers of these names from the client are always removed, but `Authorization` and `Cookie` only once the service has allowed the request. An entry may end with `*`, as in `X-Authentik-*`. Default: none."
                        items:
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        maxItems: 64
                        type: array
                      authRequest:
                        description: "Asks and responds as the annotation `auth-url` of ingress-nginx does. The client gets 401 or 403 without the service's body, and 500 if the service fails or sends another status than 2xx. With `signIn`, every 401 becomes a redirect. `{}` turns it on. Default: off."
                        properties:
                          alwaysSetCookie:
                            description: "Whether the client gets the service's cookies with any response, instead of only with a success or a redirect. Default: `false`."
                            type: boolean
                          cache:
                            description: "Reuses the responses of the service. Default: it is asked about every request."
                            properties:
                              key:
                                description: >-
                                  A template with all that the decision depends on. Requests share a response if
                                  they agree in it, in their host, and in the `Authorization` and `Cookie` that the
                                  service gets.
                                maxLength: 4096
                                type: string
                              lifetimes:
                                description: How long responses are reused. The first entry with the status applies.
                                items:
                                  description: How long some responses are reused.
                                  properties:
                                    duration:
                                      description: The time. The response's `Cache-Control` can shorten it.
                                      maxLength: 28
                                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                                      type: string
                                    statuses:
                                      description: The status codes, such as `401` or `200-299`.
                                      items:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        maximum: 599
                                        minimum: 100
                                        pattern: ^[1-5][0-9]{2}(-[1-5][0-9]{2})?$
                                        x-kubernetes-int-or-string: true
                                      maxItems: 32
                                      type: array
                                  required:
                                  - duration
                                  - statuses
                                  type: object
                                maxItems: 16
                                minItems: 1
                                type: array
                            required:
                            - key
                            - lifetimes
                            type: object
                          headers:
                            description: "Headers that the service gets in place of any others of these names. Default: none."
                            items:
                              description: A header for an authorization service.
                              properties:
                                name:
                                  description: The name of the header.
                                  maxLength: 256
                                  pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                  type: string
                                value:
                                  description: A template for its value. An empty result removes the header.
                                  maxLength: 16384
                                  pattern: ^[\t -~]*$
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                            maxItems: 64
                            type: array
                          host:
                            description: "A template for the `Host` header that the service gets. Default: the name of the Service, or the hostname of the XBackend."
                            maxLength: 1024
                            minLength: 1
                            type: string
                          method:
                            description: "The method of the request to the service, which never has a body. If this is set, the service also gets `X-Original-URI` and `X-Scheme`. Default: `GET`."
                            enum:
                            - GET
                            - HEAD
                            - POST
                            - PUT
                            - PATCH
                            - DELETE
                            - OPTIONS
                            - TRACE
                            type: string
                        type: object
                      ownPathPrefix:
                        description: "The prefix of the service's own pages, such as `/oauth2`. On all hosts that the policy covers, requests below it go to the service without a login, whichever rule matches them. An exemption with `hostnames` takes precedence. Default: none."
                        maxLength: 1024
                        pattern: ^/[!-~]*$
                        type: string
                      path:
                        description: >-
                          The path that is requested, with an optional query, such as `/oauth2/auth`.
                          With `authRequest`, it is a template.
                        maxLength: 1024
                        pattern: ^/[!-~]*$
                        type: string
                      signIn:
                        description: "Redirects browsers to a sign-in page when the service responds with 401. Default: the client gets the service's response, as a redirect if it is a 401 with `Location`."
                        properties:
                          redirectParameter:
                            description: "The query parameter in which the page gets the original URL. Default: `rd`."
                            maxLength: 253
                            pattern: ^[-._a-zA-Z0-9]+$
                            type: string
                          url:
                            description: >-
                              An absolute URL, or a path on the requested host, such as `/oauth2/start`. With
                              `authRequest`, it is a template for the whole `Location`, to which no parameter
                              is added. It reads the headers in `allowedResponseHeaders` from the service's
                              response.
                            maxLength: 4096
                            pattern: ^(/|%\{|[A-Za-z][-+.A-Za-z0-9]*://)[!-~]*$
                            type: string
                        required:
                        - url
                        type: object
                    required:
                    - path
                    type: object
                    x-kubernetes-validations:
                    - message: "signIn.redirectParameter cannot be set together with authRequest: write the parameter into signIn.url"
                      rule: "!(has(self.authRequest) && has(self.signIn) && has(self.signIn.redirectParameter))"
                  forwardBody:
                    description: "Sends the request body to an `http` or `grpc` service. Default: no body."
                    properties:
                      maxSize:
                        description: The most bytes of a body that the service gets.
                        format: int32
                        maximum: 4194304
                        minimum: 1
                        type: integer
                      onLarger:
                        description: "`Refuse` responds to a larger body with 413. With `SendPrefix`, the service gets its first `maxSize` bytes and the header `x-envoy-auth-partial-body: true`, and the rest passes unchecked. Default: `Refuse`."
                        enum:
                        - Refuse
                        - SendPrefix
                        type: string
                    required:
                    - maxSize
                    type: object
                  grpc:
                    description: "Asks with Envoy's `ext_authz` protocol. Default: none."
                    properties:
                      allowedHeaders:
                        description: "The request headers that the service gets. An entry may end with `*`. Default: all headers."
                        items:
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        maxItems: 64
                        type: array
                    type: object
                  http:
                    description: "Asks as the ExternalAuth filter does over HTTP: with the request's method and path. Only the status 200 allows the request. Default: none."
                    properties:
                      allowedHeaders:
                        description: "The request headers that the service gets besides `Host`, `Content-Length` and `Authorization`. An entry may end with `*`, and `*` alone stands for all headers. Default: none."
                        items:
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        maxItems: 64
                        type: array
                      allowedResponseHeaders:
                        description: "The headers of the service's response that the backend gets. Headers of these names from the client are always removed, but `Authorization` and `Cookie` only once the service has allowed the request. An entry may end with `*`, as in `X-Authentik-*`. Default: none."
                        items:
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        maxItems: 64
                        type: array
                      path:
                        description: "A prefix for the paths of requests. Default: none."
                        maxLength: 1024
                        pattern: ^/[!-~]*$
                        type: string
                    type: object
                  onFailure:
                    description: "What happens to a request if the service is unreachable, too slow or responds with an error. `Deny` refuses it, and `Allow` lets it pass unchecked. Default: `Deny`."
                    enum:
                    - Deny
                    - Allow
                    type: string
                  timeout:
                    description: "The time that the service has for its response. Default: `dataPlane.timeouts.callout` of the PosternParameters."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                    x-kubernetes-validations:
                    - message: this duration must be longer than 0s
                      rule: self.matches('[1-9]')
                required:
                - backendRef
                type: object
                x-kubernetes-validations:
                - message: exactly one of forwardAuth, http and grpc must be set
                  rule: "(has(self.forwardAuth) ? 1 : 0) + (has(self.http) ? 1 : 0) + (has(self.grpc) ? 1 : 0) == 1"
                - message: forwardBody cannot be set together with forwardAuth
                  rule: "!(has(self.forwardBody) && has(self.forwardAuth))"
                - message: >-
                    cache cannot be set together with forwardAuth.authRequest, which has its own
                    cache
                  rule: "!(has(self.cache) && has(self.forwardAuth) && has(self.forwardAuth.authRequest))"
              mode:
                description: "`Enforce` refuses requests that fail a check. `Audit` counts and logs them, and lets them pass. Default: `Enforce`."
                enum:
                - Enforce
                - Audit
                type: string
              replaceable:
                description: "Whether an enforced AccessPolicy at a lower level takes the place of this one, instead of adding to it. Default: `false`."
                type: boolean
              targetRefs:
                description: "The GatewayClasses, Gateways, ListenerSets and routes that the policy protects. `sectionName` names a listener or a rule. If the target has no section of that name, the policy covers the whole target. Default: none."
                items:
                  properties:
                    exemptNamespaces:
                      description: "The namespaces whose Gateways a policy for a GatewayClass does not cover. Default: none."
                      properties:
                        matchLabels:
                          additionalProperties:
                            maxLength: 63
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            type: string
                          description: The labels, all of which a namespace must have.
                          maxProperties: 16
                          type: object
                      required:
                      - matchLabels
                      type: object
                    group:
                      description: The API group of the target. It is empty for a Service.
                      maxLength: 253
                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                    kind:
                      description: The kind of the target.
                      maxLength: 63
                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                      type: string
                    name:
                      description: "The name of the target: a GatewayClass, or an object in the policy's own namespace."
                      maxLength: 253
                      minLength: 1
                      type: string
                    sectionName:
                      description: "The name of a listener, rule or port of the target. Default: the whole target."
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                  required:
                  - group
                  - kind
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: exemptNamespaces needs the kind GatewayClass and at least one label
                    rule: "!has(self.exemptNamespaces) || (self.kind == 'GatewayClass' && size(self.exemptNamespaces.matchLabels) > 0)"
                maxItems: 64
                type: array
                x-kubernetes-validations:
                - message: >-
                    a target must be a GatewayClass, Gateway, ListenerSet, HTTPRoute, GRPCRoute,
                    TCPRoute, TLSRoute or UDPRoute of the group gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute',
                    'GRPCRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute'] && t.group ==
                    'gateway.networking.k8s.io')
              targetSelectors:
                description: "Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none."
                items:
                  description: >-
                    Selects targets of one kind by their labels, in the policy's own namespace.
                    Without `matchLabels` and `matchExpressions`, it selects all objects of that kind.
                  properties:
                    group:
                      description: "The API group of the targets. Default: the group that has `kind`."
                      maxLength: 253
                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                    kind:
                      description: The kind of the targets.
                      maxLength: 63
                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                      type: string
                    matchExpressions:
                      description: "Conditions on the labels of a target, all of which must hold. Default: none."
                      items:
                        description: A condition on a label.
                        properties:
                          key:
                            description: The name of the label.
                            maxLength: 317
                            pattern: >-
                              ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            type: string
                          operator:
                            description: How the label is compared with `values`.
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                            type: string
                          values:
                            description: "The values for `In` and `NotIn`. Default: none."
                            items:
                              maxLength: 63
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              type: string
                            maxItems: 64
                            type: array
                        required:
                        - key
                        - operator
                        type: object
                        x-kubernetes-validations:
                        - message: values must be set if operator is In or NotIn, and only then
                          rule: >-
                            (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) >
                            0)
                      maxItems: 16
                      type: array
                    matchLabels:
                      additionalProperties:
                        maxLength: 63
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        type: string
                      description: "Labels that a target must have. Default: any labels."
                      maxProperties: 64
                      type: object
                      x-kubernetes-validations:
                      - message: >-
                          a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                          domain and '/' in front
                        rule: >-
                          self.all(key,
                          key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                  required:
                  - kind
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-validations:
                - message: >-
                    a target must be a Gateway, ListenerSet, HTTPRoute, GRPCRoute, TCPRoute,
                    TLSRoute or UDPRoute of the group gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute',
                    'TCPRoute', 'TLSRoute', 'UDPRoute'] && (!has(t.group) || t.group ==
                    'gateway.networking.k8s.io'))
              trustedAddresses:
                description: "Networks or single addresses whose clients skip `authentication` and `external`. The other checks still apply to them. Default: none."
                items:
                  maxLength: 49
                  minLength: 2
                  type: string
                maxItems: 20000
                type: array
            type: object
            x-kubernetes-validations:
            - message: a policy must have at least one entry in targetRefs or targetSelectors
              rule: >-
                (has(self.targetRefs) && size(self.targetRefs) > 0) ||
                (has(self.targetSelectors) && size(self.targetSelectors) > 0)
            - message: >-
                addresses is the only check that a policy for a TCPRoute, TLSRoute or UDPRoute
                can have
              rule: "!(has(self.csrf) || has(self.authentication) || has(self.authorization) || has(self.external)) || !((has(self.targetRefs) && self.targetRefs.exists(t, t.kind in ['TCPRoute', 'TLSRoute', 'UDPRoute'])) || (has(self.targetSelectors) && self.targetSelectors.exists(t, t.kind in ['TCPRoute', 'TLSRoute', 'UDPRoute'])))"
            - message: "trustedAddresses needs authentication or external: to admit only some networks, use addresses.allow"
              rule: "!has(self.trustedAddresses) || size(self.trustedAddresses) == 0 || has(self.authentication) || has(self.external)"
            - message: >-
                a policy for a GatewayClass can target only GatewayClasses, at most 16, and
                without sectionName
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || (size(self.targetRefs) <= 16 && (!has(self.targetSelectors) || size(self.targetSelectors) == 0) && self.targetRefs.all(t, t.kind == 'GatewayClass' && !has(t.sectionName)))"
            - message: >-
                a policy for a GatewayClass must have addresses, csrf, authentication,
                authorization or external
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || has(self.addresses) || has(self.csrf) || has(self.authentication) || has(self.authorization) || has(self.external)"
            - message: "a policy for a GatewayClass cannot be replaceable: use exemptNamespaces"
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.replaceable) || !self.replaceable"
            - message: >-
                a login for a GatewayClass cannot have session.cookieDomain or
                session.secretRef, with which one team could use the sessions of another
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.authentication) || self.authentication.anyOf.all(m, !has(m.oidc) || !has(m.oidc.session) || !(has(m.oidc.session.cookieDomain) || has(m.oidc.session.secretRef)))"
            - message: >-
                clientCertificate needs secretRef in a policy for a GatewayClass, or each team
                could choose the CA
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.authentication) || self.authentication.anyOf.all(m, !has(m.clientCertificate) || has(m.clientCertificate.secretRef))"
            - message: addresses.allow must have networks such as 10.0.0.0/8, or single addresses
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.addresses) || !has(self.addresses.allow) || size(self.addresses.allow) > 5000 || self.addresses.allow.all(n, n.matches(':|^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])([.]|$|/([12]?[0-9]|3[0-2])$)){4}$'))"
            - message: addresses.deny must have networks such as 10.0.0.0/8, or single addresses
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.addresses) || !has(self.addresses.deny) || size(self.addresses.deny) > 5000 || self.addresses.deny.all(n, n.matches(':|^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])([.]|$|/([12]?[0-9]|3[0-2])$)){4}$'))"
            - message: trustedAddresses must have networks such as 10.0.0.0/8, or single addresses
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.trustedAddresses) || size(self.trustedAddresses) > 5000 || self.trustedAddresses.all(n, n.matches(':|^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])([.]|$|/([12]?[0-9]|3[0-2])$)){4}$'))"
            - message: >-
                external.onFailure cannot be Allow in a policy for a GatewayClass, since each
                team can cut its pods off from the service
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.external) || !has(self.external.onFailure) || self.external.onFailure != 'Allow'"
          status:
            description: The state of the object, as controllers report it.
            properties:
              ancestors:
                description: One entry for each Gateway that the object affects, and for each controller.
                items:
                  properties:
                    ancestorRef:
                      description: The object that this entry is about, usually a Gateway.
                      properties:
                        group:
                          description: Its API group.
                          maxLength: 253
                          type: string
                        kind:
                          description: Its kind.
                          maxLength: 63
                          type: string
                        name:
                          description: Its name.
                          maxLength: 253
                          type: string
                        namespace:
                          description: Its namespace.
                          maxLength: 63
                          type: string
                        port:
                          description: One of its ports.
                          format: int32
                          type: integer
                        sectionName:
                          description: The name of one of its listeners.
                          maxLength: 253
                          type: string
                      required:
                      - name
                      type: object
                    conditions:
                      description: The conditions Accepted, ResolvedRefs and Programmed.
                      items:
                        properties:
                          lastTransitionTime:
                            description: When its status last changed.
                            format: date-time
                            type: string
                          message:
                            description: The reason as a sentence, for people.
                            maxLength: 32768
                            type: string
                          observedGeneration:
                            description: The generation of the object that the condition is about.
                            format: int64
                            minimum: 0
                            type: integer
                          reason:
                            description: The reason as one word, for programs.
                            maxLength: 1024
                            type: string
                          status:
                            description: Whether it holds.
                            enum:
                            - "True"
                            - "False"
                            - Unknown
                            type: string
                          type:
                            description: The name of the condition.
                            maxLength: 316
                            type: string
                        required:
                        - lastTransitionTime
                        - message
                        - reason
                        - status
                        - type
                        type: object
                      maxItems: 8
                      type: array
                      x-kubernetes-list-map-keys:
                      - type
                      x-kubernetes-list-type: map
                    controllerName:
                      description: The controller that wrote this entry.
                      maxLength: 253
                      type: string
                  required:
                  - ancestorRef
                  - conditions
                  - controllerName
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
            required:
            - ancestors
            type: object
        required:
        - spec
        title: AccessPolicyResource
        type: object
    served: true
    storage: true
    subresources:
      status: {}
