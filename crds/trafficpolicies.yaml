# Made of operator/api/src/types/own: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    gateway.networking.k8s.io/policy: Inherited
  name: trafficpolicies.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: TrafficPolicy
    plural: trafficpolicies
    singular: trafficpolicy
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
        description: "Settings for the HTTP requests of Gateways, listeners, ListenerSets, routes and rules: timeouts, retries, body limits, compression, caching, response headers, error responses and routing by model."
        properties:
          spec:
            description: >-
              Settings for HTTP requests. Each setting is inherited as a whole, and the
              policy at the lowest level that sets it decides.
            properties:
              balancing:
                description: "Failover and sessions among the backendRefs of a rule. Default: inherited, or else only their weights decide."
                properties:
                  failover:
                    description: "Whether the requests for a backendRef without ready endpoints go to the next one of the rule that has some, even if its weight is 0. One with weaker TLS is skipped. Default: `false`."
                    type: boolean
                  moveSessionOnRetry:
                    description: "Whether a retry moves a session to another endpoint. Default: `false`, so only a refused connection does."
                    type: boolean
                  sessionCookie:
                    description: "Further attributes of the cookie of `sessionPersistence`. Default: none."
                    properties:
                      alwaysSecure:
                        description: "Whether it has `Secure` even if the client uses HTTP. Default: `false`."
                        type: boolean
                      domain:
                        description: "`Domain`, which may begin with a dot. Default: none."
                        maxLength: 253
                        pattern: ^[-._a-zA-Z0-9]+$
                        type: string
                      expires:
                        description: "The time from the response to the date in `Expires`. Default: no such attribute."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                      private:
                        description: "Whether `Cache-Control` tells shared caches not to store the cookie. Default: `true`."
                        type: boolean
                      sameSite:
                        description: "`SameSite`. `Unset` leaves the attribute out. `NoneIfSupported` is `None`, but leaves it out for old browsers that would drop the cookie. Default: `Lax`."
                        enum:
                        - Lax
                        - Strict
                        - None
                        - NoneIfSupported
                        - Unset
                        type: string
                    type: object
                  stickyBackend:
                    description: "Whether a session also keeps its client with its backendRef, whatever the weights are. Default: `false`."
                    type: boolean
                type: object
              cache:
                description: "Caches responses in the memory of each pod, as far as their `Cache-Control` allows. `{}` turns it on with the defaults. Default: inherited, or else off."
                nullable: true
                properties:
                  defaultTTL:
                    description: "The lifetime of responses that state none. It never applies to requests with credentials or cookies. Default: none."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  generation:
                    description: "A counter or a timestamp. Changing it drops the responses of this policy in all pods. Default: none."
                    format: int64
                    maximum: 100000000000000
                    minimum: 0
                    type: integer
                  ignoreCookies:
                    description: "Cookies that are no credentials, such as `_ga*`. They are removed from requests that use the cache. Default: none."
                    items:
                      maxLength: 256
                      pattern: ^[!-)+-:<>-~]+\*?$
                      type: string
                    maxItems: 64
                    type: array
                  maxObject:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "The largest body that is stored, up to `1Gi`. `0` turns the cache off. Default: `1Mi`."
                    minimum: 0
                    nullable: true
                    pattern: ^[0-9]{1,15}(\.[0-9]{1,9})?([KMGTP]i|[kMGTP])?$
                    x-kubernetes-int-or-string: true
                  maxTTL:
                    description: "The longest time for which a response is used without asking the backend, whatever it states. Default: no limit."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                type: object
              compression:
                description: "Compresses responses. `{}` turns it on with the defaults. Default: inherited, or else off."
                properties:
                  encodings:
                    description: "The encodings in order of preference. `[]` turns compression off. Default: `[zstd, br, gzip]`."
                    items:
                      description: A content encoding.
                      enum:
                      - zstd
                      - br
                      - gzip
                      type: string
                    maxItems: 3
                    type: array
                    x-kubernetes-list-type: set
                  minBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "Responses with a smaller `Content-Length` are not compressed. Default: `1Ki`."
                    minimum: 0
                    pattern: ^[0-9]{1,15}(\.[0-9]{1,9})?([KMGTP]i|[kMGTP])?$
                    x-kubernetes-int-or-string: true
                  types:
                    description: "The media types that are compressed. `*` stands for any subtype. Default: `text/*`, `application/json`, `application/*+json`, `application/x-ndjson`, `application/javascript`, `application/x-javascript`, `application/xml`, `application/*+xml`, `application/yaml`, `application/wasm`, `image/svg+xml`, `font/otf` and `font/ttf`."
                    items:
                      maxLength: 256
                      pattern: ^(\*/\*|[-+.!#$&^_A-Za-z0-9]+/(\*|(\*\+)?[-+.!#$&^_A-Za-z0-9]+))$
                      type: string
                    maxItems: 64
                    type: array
                  withoutGzip:
                    description: "The clients that get no gzip although they accept it, like nginx's `gzip_disable`. Default: none."
                    properties:
                      except:
                        description: "A regular expression that must not match it. Default: none."
                        maxLength: 4096
                        type: string
                      userAgent:
                        description: The regular expression that has to match the whole `User-Agent`.
                        maxLength: 4096
                        type: string
                    required:
                    - userAgent
                    type: object
                type: object
              enforce:
                description: "The settings of this policy that policies at lower levels cannot change. Default: none."
                items:
                  description: A setting of a TrafficPolicy.
                  enum:
                  - timeouts
                  - retry
                  - requestBody
                  - requestBuffer
                  - compression
                  - responseHeaders
                  - errorResponses
                  - balancing
                  - useClientProtocol
                  - cache
                  - modelRouting
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              errorResponses:
                description: "Replaces error responses. The first entry that matches applies, and `[]` replaces none. Each entry has one of `bodies`, `backendRef` and `redirect`. Default: inherited, or else none."
                items:
                  description: >-
                    A replacement for error responses. It has one of `bodies`, `backendRef` and
                    `redirect`.
                  properties:
                    backendRef:
                      description: "The Service that provides the new body. Default: none."
                      properties:
                        headers:
                          description: "Further headers of the request to the Service. They replace Postern's own of the same name, and an empty value removes the header. Default: none."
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
                        name:
                          description: The name of the Service.
                          maxLength: 253
                          minLength: 1
                          type: string
                        namespace:
                          description: "The namespace of the Service. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        path:
                          description: "The path that is requested. Default: `/`."
                          maxLength: 1024
                          pattern: ^/[!-~]*$
                          type: string
                        port:
                          description: The port of the Service.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        transparent:
                          description: "Whether the Service also gets the method, the query and the headers of the request, and the client gets the Service's headers in place of the backend's. Of a request that was refused before its backendRef, the Service gets no headers that may be credentials. Default: `false`."
                          type: boolean
                        useStatus:
                          description: "Whether the client gets the status of the Service's response, whatever it is. Otherwise, the page is used only if that status is 200 or the status of the error. Default: `false`."
                          type: boolean
                      required:
                      - name
                      - port
                      type: object
                    bodies:
                      description: "The new body in one or more formats. `Accept` chooses among them, and the first is the fallback. Default: none."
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
                    from:
                      description: "`Gateway` replaces Postern's own error responses, `Backend` those of backends, and `Any` both. Default: `Gateway`."
                      enum:
                      - Gateway
                      - Backend
                      - Any
                      type: string
                    redirect:
                      description: "Redirects the client instead. Default: none."
                      properties:
                        location:
                          description: An absolute URL, or a path that begins with `/`.
                          maxLength: 4096
                          pattern: ^(/|[A-Za-z][-+.A-Za-z0-9]*://)[!-~]*$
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
                      required:
                      - location
                      type: object
                    statusCode:
                      description: "The status code for `bodies` and `backendRef`. Default: that of the replaced response."
                      format: int32
                      maximum: 599
                      minimum: 200
                      type: integer
                    statuses:
                      description: The status codes from 400 to 599 that it replaces, such as `404` or `500-599`.
                      items:
                        anyOf:
                        - type: integer
                        - type: string
                        maximum: 599
                        minimum: 400
                        pattern: ^[45][0-9]{2}(-[45][0-9]{2})?$
                        x-kubernetes-int-or-string: true
                      maxItems: 32
                      minItems: 1
                      type: array
                  required:
                  - statuses
                  type: object
                  x-kubernetes-validations:
                  - message: exactly one of bodies, backendRef and redirect must be set
                    rule: "(has(self.bodies) && size(self.bodies) > 0 ? 1 : 0) + (has(self.backendRef) ? 1 : 0) + (has(self.redirect) ? 1 : 0) == 1"
                  - message: "statusCode cannot be set together with redirect: use redirect.statusCode"
                    rule: "!(has(self.redirect) && has(self.statusCode))"
                  - message: statusCode cannot be set together with backendRef.useStatus
                    rule: "!(has(self.statusCode) && has(self.backendRef) && has(self.backendRef.useStatus) && self.backendRef.useStatus)"
                maxItems: 32
                type: array
              modelRouting:
                description: "Lets rules match the `model` of a JSON body as the header `X-Gateway-Model-Name`. Every request of the listener loses the header that its client has sent. A policy with this setting cannot target routes. Default: inherited, or else off."
                nullable: true
                properties:
                  paths:
                    description: >-
                      The path prefixes, such as `/v1`, under which a body has to be JSON with a
                      `model`. They match whole segments. Other bodies there get 400, 413 or 415.
                    items:
                      maxLength: 1024
                      pattern: ^/$|^(/\.*[-A-Za-z0-9_~:@][-A-Za-z0-9._~:@]*)+/?$
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                required:
                - paths
                type: object
              requestBody:
                description: "Limits the size of request bodies without buffering them. Default: inherited, or else no limit."
                nullable: true
                properties:
                  max:
                    anyOf:
                    - type: integer
                    - type: string
                    description: The largest body, such as `10Mi`. Larger requests get 413. `0` is no limit.
                    minimum: 0
                    pattern: ^[0-9]{1,15}(\.[0-9]{1,9})?([KMGTP]i|[kMGTP])?$
                    x-kubernetes-int-or-string: true
                required:
                - max
                type: object
              requestBuffer:
                description: "Reads the request body before the backend is contacted. Default: inherited, or else off."
                properties:
                  onlyWithoutLength:
                    description: "Whether only bodies without `Content-Length` are buffered, for backends that need that header. Default: `false`."
                    type: boolean
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: >-
                      How much of a body is read first, such as `1Mi`. The rest of a larger body is
                      streamed. `0` turns buffering off.
                    minimum: 0
                    pattern: ^[0-9]{1,15}(\.[0-9]{1,9})?([KMGTP]i|[kMGTP])?$
                    x-kubernetes-int-or-string: true
                required:
                - size
                type: object
              responseHeaders:
                description: "Changes the headers of all responses, including the Gateway's own. Default: inherited, or else no changes."
                properties:
                  add:
                    description: "Headers that are added to those of the same name. Default: none."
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
                  computed:
                    description: "Headers that depend on the request or on the status of the response, as in `setHeaders` of an HTTPFilter. They apply in order, after `set`, `add` and `remove`. Default: none."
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
                  remove:
                    description: "The names of headers that are removed. An entry may end with `*`, as in `X-Debug-*`, which never removes the headers that frame a response. Default: none."
                    items:
                      maxLength: 256
                      pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                      type: string
                    maxItems: 64
                    type: array
                  set:
                    description: "Headers that replace those of the same name. Default: none."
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
                type: object
              retry:
                description: "The retries of rules that have no `retry` of their own. Like a rule's, they can repeat a POST. Default: inherited, or else as for a rule without `retry`."
                properties:
                  attempts:
                    description: "How often a request is retried. `0` disables retries. Default: `1`."
                    format: int32
                    maximum: 20
                    minimum: 0
                    type: integer
                  backoff:
                    description: "The shortest pause before a retry. Default: `25ms`."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  codes:
                    description: "The status codes of responses that are retried. Default: none."
                    items:
                      format: int32
                      maximum: 599
                      minimum: 400
                      type: integer
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: set
                  conditions:
                    description: "Retries as `proxy_next_upstream` of nginx does. `codes` then apply only to idempotent methods, and refused connections count as attempts. Default: as in a rule."
                    properties:
                      invalidResponse:
                        description: "Whether an invalid response head is retried. Default: `false`."
                        type: boolean
                      nonIdempotent:
                        description: "Whether all methods are retried, so that a backend may process a POST twice. Default: `false`."
                        type: boolean
                      reset:
                        description: "Whether a connection that breaks before the response is retried. Default: `false`."
                        type: boolean
                      timeout:
                        description: "Whether the idle timeout or `timeouts.backendRequest` before the response is retried. Default: `false`."
                        type: boolean
                    type: object
                type: object
              targetRefs:
                description: "The GatewayClasses, Gateways, ListenerSets, HTTPRoutes and GRPCRoutes that the policy applies to. `sectionName` names a listener or a rule. Default: none."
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
                    a target must be a GatewayClass, Gateway, ListenerSet, HTTPRoute or GRPCRoute
                    of the group gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute',
                    'GRPCRoute'] && t.group == 'gateway.networking.k8s.io')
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
                    a target must be a Gateway, ListenerSet, HTTPRoute or GRPCRoute of the group
                    gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute'] &&
                    (!has(t.group) || t.group == 'gateway.networking.k8s.io'))
              timeouts:
                description: "The timeouts of rules that have no `timeouts` of their own. Default: inherited, or else none."
                properties:
                  backendRequest:
                    description: "The time for one attempt at a backend. It cannot be longer than `request`. `0s` is no limit. Default: no limit."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  idle:
                    description: "The time for which neither the client nor the backend sends anything. A client that sends less than 20 bytes per second may count as idle. `0s` is no limit. Default: the `dataPlane.timeouts` of the PosternParameters."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  request:
                    description: "The time for the whole request and its response. `0s` is no limit. Default: no limit."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: backendRequest timeout cannot be longer than request timeout
                  rule: "!(has(self.request) && has(self.backendRequest) && duration(self.request) != duration('0s') && duration(self.backendRequest) > duration(self.request))"
              useClientProtocol:
                description: "Whether backends get each request of an HTTPRoute in its client's version of HTTP, whatever their `appProtocol` is. gRPC-Web calls, mirrors and standbys keep their protocol. Default: inherited, or else `false`."
                type: boolean
            type: object
            x-kubernetes-validations:
            - message: a policy must have at least one entry in targetRefs or targetSelectors
              rule: >-
                (has(self.targetRefs) && size(self.targetRefs) > 0) ||
                (has(self.targetSelectors) && size(self.targetSelectors) > 0)
            - message: >-
                a policy for a GatewayClass can target only GatewayClasses, at most 16, and
                without sectionName
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || (size(self.targetRefs) <= 16 && (!has(self.targetSelectors) || size(self.targetSelectors) == 0) && self.targetRefs.all(t, t.kind == 'GatewayClass' && !has(t.sectionName)))"
            - message: enforce can only name settings that this policy sets
              rule: "!has(self.enforce) || self.enforce.all(f, (f == 'timeouts' && has(self.timeouts)) || (f == 'balancing' && has(self.balancing)) || (f == 'retry' && has(self.retry)) || (f == 'requestBody' && has(self.requestBody)) || (f == 'requestBuffer' && has(self.requestBuffer)) || (f == 'compression' && has(self.compression)) || (f == 'responseHeaders' && has(self.responseHeaders)) || (f == 'errorResponses' && has(self.errorResponses)) || (f == 'useClientProtocol' && has(self.useClientProtocol)) || (f == 'cache' && has(self.cache)) || (f == 'modelRouting' && has(self.modelRouting)))"
            - message: "modelRouting applies before a route is selected: target a GatewayClass, a Gateway or a ListenerSet"
              rule: "!has(self.modelRouting) || !((has(self.targetRefs) && self.targetRefs.exists(t, t.kind in ['HTTPRoute', 'GRPCRoute'])) || (has(self.targetSelectors) && self.targetSelectors.exists(t, t.kind in ['HTTPRoute', 'GRPCRoute'])))"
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
        title: TrafficPolicyResource
        type: object
    served: true
    storage: true
    subresources:
      status: {}
