# Made of operator/api/src/types/own: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: httpfilters.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: HTTPFilter
    plural: httpfilters
    singular: httpfilter
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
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
        description: >-
          A filter that the rules of routes and listeners refer to with `ExtensionRef`,
          in their own namespace.
        properties:
          spec:
            description: One filter. `type` names the one other field that is set.
            properties:
              backend:
                description: "Sets the protocol and TLS of one backendRef. It is allowed only in the `filters` of a backendRef. Default: none."
                properties:
                  protocol:
                    description: "The version of HTTP that the backend speaks. `HTTP2` is h2c, or h2 if the backend has TLS. GRPCRoutes always use HTTP/2. Default: inherited, or else the `appProtocol` of the port or the `protocol` of the XBackend decides."
                    enum:
                    - HTTP1
                    - HTTP2
                    type: string
                  sessionPersistence:
                    description: "Whether the `sessionPersistence` of the rule applies to this backendRef. Default: `true`."
                    type: boolean
                  tls:
                    description: "Turns on TLS. If the backend's own settings verify its certificate, they still do. Default: the backend's own settings."
                    nullable: true
                    properties:
                      hostname:
                        description: "The server name. Default: the DNS name of the backend."
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      secretRef:
                        description: "The Secret with `ca.crt`. If it has `tls.crt` and `tls.key`, they are the client certificate. Default: none."
                        properties:
                          name:
                            description: The name.
                            maxLength: 253
                            minLength: 1
                            type: string
                          namespace:
                            description: "The namespace. Another namespace needs a ReferenceGrant. Default: the filter's namespace."
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      verify:
                        description: >-
                          Whether the backend's certificate has to be for `hostname`, and from a CA in
                          `ca.crt` of `secretRef`.
                        type: boolean
                    required:
                    - verify
                    type: object
                  useClusterIP:
                    description: "Whether requests go to the cluster IP of the Service, if it has one. Default: `false`, so `backends.sendTo` of the PosternParameters decides."
                    type: boolean
                type: object
              claims:
                description: "Verifies a JSON Web Token, and writes its claims into headers. In the `filters` of a listener, rules can match those headers. It is not allowed in a backendRef. Default: none."
                properties:
                  jwt:
                    description: >-
                      The tokens that are accepted, and the headers for their claims. AccessPolicies
                      and other Claims filters can verify the same token. The backend gets it only if
                      none of them removes it.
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
                  optional:
                    description: "Whether a request without a token passes, without the headers, instead of getting 401. Default: `false`."
                    type: boolean
                required:
                - jwt
                type: object
              credential:
                description: "Sends a credential from a Secret to the backend. It replaces the client's header of that name. Default: none."
                properties:
                  header:
                    description: "The name of the header. Default: `Authorization`."
                    maxLength: 256
                    pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                    type: string
                  prefix:
                    description: "Text in front of the credential, such as `Bearer ` with its space. Default: none."
                    maxLength: 4096
                    pattern: ^[\t -~]*$
                    type: string
                  secretRef:
                    description: The Secret key that holds the credential.
                    properties:
                      key:
                        description: The key in its data.
                        maxLength: 253
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      name:
                        description: The name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                required:
                - secretRef
                type: object
              directResponse:
                description: "Responds without a backend. Default: none."
                properties:
                  bodies:
                    description: "The body in one or more formats. `Accept` chooses among them, and the first is the fallback. Default: no body."
                    items:
                      description: A response body in one format. It has either `text` or `configMapRef`.
                      properties:
                        configMapRef:
                          description: "The key of a ConfigMap in the same namespace that holds the body, of at most 64 KiB. Default: none."
                          properties:
                            key:
                              description: The key in its data.
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              type: string
                            name:
                              description: The name of the object.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - key
                          - name
                          type: object
                        contentType:
                          description: >-
                            The media type, such as `text/html`, which is compared with the `Accept` header
                            of the request.
                          maxLength: 256
                          pattern: ^[-+.!#$&^_A-Za-z0-9]+/[-+.!#$&^_A-Za-z0-9]+( *;[ -~]*)?$
                          type: string
                        text:
                          description: "The body, of at most 64 KiB. Exactly one of `text` and `configMapRef` must be set. Default: none."
                          maxLength: 65536
                          type: string
                          x-kubernetes-validations:
                          - message: text must have at most 65536 bytes
                            rule: size(bytes(self)) <= 65536
                      required:
                      - contentType
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of text and configMapRef must be set
                        rule: has(self.text) != has(self.configMapRef)
                    maxItems: 8
                    type: array
                  headers:
                    description: "The headers of the response. Default: none."
                    items:
                      description: A header with its value.
                      properties:
                        name:
                          description: The name of the header.
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        value:
                          description: The value of the header.
                          maxLength: 16384
                          pattern: ^[\t -~]*$
                          type: string
                      required:
                      - name
                      - value
                      type: object
                    maxItems: 64
                    type: array
                  statusCode:
                    description: "The status code. Default: `200`."
                    format: int32
                    maximum: 599
                    minimum: 200
                    type: integer
                type: object
              regexRedirect:
                description: "Redirects requests whose path matches a regular expression. Other requests go on to the next filter. Default: none."
                properties:
                  keepQuery:
                    description: "Whether the query of the request is appended. Default: `true`."
                    type: boolean
                  location:
                    description: An absolute URL or a path, in which `\1` to `\9` stand for the captures.
                    maxLength: 4096
                    minLength: 1
                    type: string
                  pattern:
                    description: The regular expression that is searched in the path.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  statusCode:
                    description: "The status code of the redirect. Default: `302`."
                    enum:
                    - 301
                    - 302
                    - 303
                    - 307
                    - 308
                    type: integer
                  template:
                    description: "Whether `location` is also a template, as `value` in `setHeaders` is. It may then begin with `%{url.scheme}://`. Set `keepQuery: false` if it has `%{url.target}`, which includes the query. Default: `false`."
                    type: boolean
                  trimSlash:
                    description: "Whether one `/` is removed from the end of the whole location, unless that is just `/`. Default: `false`."
                    type: boolean
                required:
                - location
                - pattern
                type: object
              regexRewrite:
                description: "Rewrites the path with a regular expression. The query is kept. Default: none."
                properties:
                  pattern:
                    description: The regular expression. Every match in the path is replaced.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  substitution:
                    description: The replacement, in which `\1` to `\9` stand for the captures.
                    maxLength: 1024
                    type: string
                required:
                - pattern
                - substitution
                type: object
              responseRewrite:
                description: "Rewrites `Location` and the domain and path of cookies in responses. In each list, the first entry that matches applies. Default: none."
                properties:
                  body:
                    description: "Replaces texts in bodies that are not compressed, like nginx's `sub_filter`. Default: none."
                    properties:
                      keepValidators:
                        description: "Whether responses keep `Last-Modified` and a weak `ETag`, instead of losing both. Default: `false`."
                        type: boolean
                      once:
                        description: "Whether only the first occurrence of each text is replaced. Default: `false`."
                        type: boolean
                      replace:
                        description: The texts. Of those that begin at the same place, the first is replaced.
                        items:
                          description: A text in a body, and its replacement.
                          properties:
                            from:
                              description: The text to replace. ASCII letters match in either case.
                              maxLength: 255
                              minLength: 1
                              type: string
                            to:
                              description: The replacement.
                              maxLength: 4096
                              type: string
                          required:
                          - from
                          - to
                          type: object
                        maxItems: 32
                        minItems: 1
                        type: array
                      types:
                        description: "The media types of the responses. `*` stands for any subtype. Default: `text/html`."
                        items:
                          maxLength: 256
                          pattern: ^(\*/\*|[-+.!#$&^_A-Za-z0-9]+/(\*|(\*\+)?[-+.!#$&^_A-Za-z0-9]+))$
                          type: string
                        maxItems: 64
                        type: array
                    required:
                    - replace
                    type: object
                  cookieDomain:
                    description: "Replaces the `Domain` of cookies. Default: none."
                    items:
                      description: A text and its replacement.
                      properties:
                        from:
                          description: The text to replace.
                          maxLength: 4096
                          minLength: 1
                          pattern: ^[\t -~]*$
                          type: string
                        to:
                          description: The replacement.
                          maxLength: 4096
                          pattern: ^[\t -~]*$
                          type: string
                      required:
                      - from
                      - to
                      type: object
                    maxItems: 64
                    type: array
                  cookiePath:
                    description: "Replaces a prefix of the `Path` of cookies. Default: none."
                    items:
                      description: A text and its replacement.
                      properties:
                        from:
                          description: The text to replace.
                          maxLength: 4096
                          minLength: 1
                          pattern: ^[\t -~]*$
                          type: string
                        to:
                          description: The replacement.
                          maxLength: 4096
                          pattern: ^[\t -~]*$
                          type: string
                      required:
                      - from
                      - to
                      type: object
                    maxItems: 64
                    type: array
                  location:
                    description: "Replaces a prefix of the URL in `Location` and `Refresh`. Default: none."
                    items:
                      description: A text and its replacement.
                      properties:
                        from:
                          description: The text to replace.
                          maxLength: 4096
                          minLength: 1
                          pattern: ^[\t -~]*$
                          type: string
                        to:
                          description: The replacement.
                          maxLength: 4096
                          pattern: ^[\t -~]*$
                          type: string
                      required:
                      - from
                      - to
                      type: object
                    maxItems: 64
                    type: array
                type: object
              setHeaders:
                description: "Sets headers from attributes of the request. The entries of each list apply in order. Default: none."
                properties:
                  request:
                    description: "Headers of the request to the backend. Default: none."
                    items:
                      description: >-
                        A header whose value is computed from the request. It has either `from` or
                        `value`.
                      properties:
                        append:
                          description: "Whether the value is added to the headers of this name instead of replacing them. An empty or missing value then changes nothing. Default: `false`."
                          type: boolean
                        from:
                          description: "The attribute that is the value: `client.address`, `client.port`, `server.address`, `server.port`, `url.scheme`, `url.path`, `url.query`, `url.target` (the path with the query), `url.query.NAME`, `http.request.method`, `http.request.header.NAME`, `http.request.cookie.NAME`, `url.domain`, `listener.scheme`, `tls.client.subject`, `tls.client.issuer`, `tls.client.certificate` or `tls.client.verify`. Values are not percent-decoded. The header is removed if the request lacks the attribute. Exactly one of `from` and `value` must be set. Default: none."
                          maxLength: 512
                          pattern: >-
                            ^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$
                          type: string
                        name:
                          description: The name of the header.
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        statuses:
                          description: "The status codes of the responses that are changed, such as `404` or `200-299`. It is not allowed for request headers. Default: all."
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
                        value:
                          description: "The value as a template, in which `%{ATTRIBUTE}` is an attribute as in `from`, `%{ATTRIBUTE|escape}` is the attribute percent-encoded, and `%%{` is the text `%{`. A missing attribute is empty. The header is removed if the result is empty. Default: none."
                          maxLength: 16384
                          type: string
                        when:
                          description: "A condition on the request. If it does not hold, the header stays as it is. Default: none."
                          properties:
                            attribute:
                              description: The attribute, as in `from`. A missing attribute is empty.
                              maxLength: 512
                              pattern: >-
                                ^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$
                              type: string
                            pattern:
                              description: The regular expression that has to match the whole attribute.
                              maxLength: 4096
                              type: string
                          required:
                          - attribute
                          - pattern
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of from and value must be set
                        rule: has(self.from) != has(self.value)
                    maxItems: 64
                    type: array
                    x-kubernetes-validations:
                    - message: statuses can only be set for response headers
                      rule: self.all(h, !has(h.statuses))
                  response:
                    description: "Headers of the response. Default: none."
                    items:
                      description: >-
                        A header whose value is computed from the request. It has either `from` or
                        `value`.
                      properties:
                        append:
                          description: "Whether the value is added to the headers of this name instead of replacing them. An empty or missing value then changes nothing. Default: `false`."
                          type: boolean
                        from:
                          description: "The attribute that is the value: `client.address`, `client.port`, `server.address`, `server.port`, `url.scheme`, `url.path`, `url.query`, `url.target` (the path with the query), `url.query.NAME`, `http.request.method`, `http.request.header.NAME`, `http.request.cookie.NAME`, `url.domain`, `listener.scheme`, `tls.client.subject`, `tls.client.issuer`, `tls.client.certificate` or `tls.client.verify`. Values are not percent-decoded. The header is removed if the request lacks the attribute. Exactly one of `from` and `value` must be set. Default: none."
                          maxLength: 512
                          pattern: >-
                            ^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$
                          type: string
                        name:
                          description: The name of the header.
                          maxLength: 256
                          pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                          type: string
                        statuses:
                          description: "The status codes of the responses that are changed, such as `404` or `200-299`. It is not allowed for request headers. Default: all."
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
                        value:
                          description: "The value as a template, in which `%{ATTRIBUTE}` is an attribute as in `from`, `%{ATTRIBUTE|escape}` is the attribute percent-encoded, and `%%{` is the text `%{`. A missing attribute is empty. The header is removed if the result is empty. Default: none."
                          maxLength: 16384
                          type: string
                        when:
                          description: "A condition on the request. If it does not hold, the header stays as it is. Default: none."
                          properties:
                            attribute:
                              description: The attribute, as in `from`. A missing attribute is empty.
                              maxLength: 512
                              pattern: >-
                                ^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$
                              type: string
                            pattern:
                              description: The regular expression that has to match the whole attribute.
                              maxLength: 4096
                              type: string
                          required:
                          - attribute
                          - pattern
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of from and value must be set
                        rule: has(self.from) != has(self.value)
                    maxItems: 64
                    type: array
                type: object
              type:
                description: The kind of filter.
                enum:
                - RegexRewrite
                - RegexRedirect
                - DirectResponse
                - SetHeaders
                - ResponseRewrite
                - Credential
                - Claims
                - Backend
                type: string
            required:
            - type
            type: object
            x-kubernetes-validations:
            - message: regexRewrite must be set if type is RegexRewrite, and only then
              rule: (self.type == 'RegexRewrite') == has(self.regexRewrite)
            - message: regexRedirect must be set if type is RegexRedirect, and only then
              rule: (self.type == 'RegexRedirect') == has(self.regexRedirect)
            - message: directResponse must be set if type is DirectResponse, and only then
              rule: (self.type == 'DirectResponse') == has(self.directResponse)
            - message: setHeaders must be set if type is SetHeaders, and only then
              rule: (self.type == 'SetHeaders') == has(self.setHeaders)
            - message: responseRewrite must be set if type is ResponseRewrite, and only then
              rule: (self.type == 'ResponseRewrite') == has(self.responseRewrite)
            - message: credential must be set if type is Credential, and only then
              rule: (self.type == 'Credential') == has(self.credential)
            - message: claims must be set if type is Claims, and only then
              rule: (self.type == 'Claims') == has(self.claims)
            - message: backend must be set if type is Backend, and only then
              rule: (self.type == 'Backend') == has(self.backend)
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
        title: OwnFilterResource
        type: object
    served: true
    storage: true
    subresources:
      status: {}
