configs:
  shop/web:
    backends:
      "shop/app:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      invalid:
        filters:
        - message: "`filters.requests[0]`: HTTPFilter `shop/capture`: `regexRewrite.substitution` cannot be used: it refers to `\\2`, and the pattern has no group 2: add the group, or change the number"
          reason: InvalidListenerFilterRef
          type: fail
        port: 82
        protocol:
          type: http
      missing:
        filters:
        - message: "`filters.requests[0]`: HTTPFilter `shop/nowhere` does not exist: create it"
          reason: InvalidListenerFilterRef
          type: fail
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /fine
        - action:
            message: "HTTPFilter `shop/nowhere` does not exist: create it"
            reason: BackendNotFound
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /missing
        - action:
            message: "HTTPFilter `shop/capture`: `regexRewrite.substitution` cannot be used: it refers to `\\2`, and the pattern has no group 2: add the group, or change the number"
            reason: ReferenceUnresolved
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /of-backend
        - action:
            message: "HTTPFilter `shop/pattern`: `regexRedirect.pattern` cannot be used: look-around, including look-ahead and look-behind, is not supported"
            reason: ReferenceUnresolved
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /pattern
        - action:
            message: "HTTPFilter `shop/status`: `regexRedirect.statusCode` is 200: use 301, 302, 303, 307 or 308"
            reason: ReferenceUnresolved
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /status
        - action:
            message: "HTTPFilter `shop/no-settings`: The type DirectResponse needs `directResponse`: add it"
            reason: ReferenceUnresolved
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /no-settings
        - action:
            message: "HTTPFilter `shop/two-settings`: `setHeaders` cannot be set for type DirectResponse: move it to an HTTPFilter of its own"
            reason: ReferenceUnresolved
            type: fail
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /two-settings
        - action:
            message: "HTTPFilter `shop/newer`: The field `onlyIf` is not known: remove it"
            reason: ReferenceUnresolved
            type: fail
          index: 7
          matches:
          - path:
              type: PathPrefix
              value: /newer
        - action:
            message: "HTTPFilter `shop/no-content`: A response with status 204 cannot have a body: remove `directResponse.bodies`"
            reason: ReferenceUnresolved
            type: fail
          index: 8
          matches:
          - path:
              type: PathPrefix
              value: /no-content
        - action:
            message: "HTTPFilter `shop/no-page`: `directResponse.bodies[0].configMapRef`: ConfigMap `shop/pages` does not exist: create it"
            reason: ReferenceUnresolved
            type: fail
          index: 9
          matches:
          - path:
              type: PathPrefix
              value: /no-page
        - action:
            message: "HTTPFilter `shop/host`: `setHeaders.request[0].name` is `Host`, which cannot be set here: use a URLRewrite filter"
            reason: ReferenceUnresolved
            type: fail
          index: 10
          matches:
          - path:
              type: PathPrefix
              value: /host
        - action:
            message: "HTTPFilter `shop/length`: `setHeaders.response[0].name` is `Content_Length`, which cannot be set here: use another header"
            reason: ReferenceUnresolved
            type: fail
          index: 11
          matches:
          - path:
              type: PathPrefix
              value: /length
        - action:
            message: "HTTPFilter `shop/attribute`: `setHeaders.request[0].from`: `client.name` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME"
            reason: ReferenceUnresolved
            type: fail
          index: 12
          matches:
          - path:
              type: PathPrefix
              value: /attribute
        - action:
            message: "HTTPFilter `shop/cookie`: `responseRewrite.cookiePath[0].to` contains ';': remove or encode it"
            reason: ReferenceUnresolved
            type: fail
          index: 13
          matches:
          - path:
              type: PathPrefix
              value: /cookie
        - action:
            message: "HTTPFilter `shop/no-secret`: `credential.secretRef`: Secret `shop/gone` does not exist: create it"
            reason: ReferenceUnresolved
            type: fail
          index: 14
          matches:
          - path:
              type: PathPrefix
              value: /no-secret
        - action:
            message: "HTTPFilter `shop/no-key`: `credential.secretRef`: Secret `shop/api` has no key `other` with a value of at most 16 KiB: add it"
            reason: ReferenceUnresolved
            type: fail
          index: 15
          matches:
          - path:
              type: PathPrefix
              value: /no-key
        - action:
            message: "HTTPFilter `shop/two-lines`: `credential.secretRef`: Secret `shop/api` holds a value in `token` that a header cannot carry: use one line of text"
            reason: ReferenceUnresolved
            type: fail
          index: 16
          matches:
          - path:
              type: PathPrefix
              value: /two-lines
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `missing`, `invalid` have unresolved references: see their conditions"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      invalid:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: HTTPFilter `shop/capture`: `regexRewrite.substitution` cannot be used: it refers to `\\2`, and the pattern has no group 2: add the group, or change the number"
        supportedKinds: GRPCRoute, HTTPRoute
      missing:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: HTTPFilter `shop/nowhere` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 1: HTTPFilter `shop/nowhere` does not exist: create it; rule 2: HTTPFilter `shop/capture`: `regexRewrite.substitution` cannot be used: it refers to `\\2`, and the pattern has no group 2: add the group, or change the number; rule 3: HTTPFilter `shop/pattern`: `regexRedirect.pattern` cannot be used: look-around, including look-ahead and look-behind, is not supported; rule 4: HTTPFilter `shop/status`: `regexRedirect.statusCode` is 200: use 301, 302, 303, 307 or 308; rule 5: HTTPFilter `shop/no-settings`: The type DirectResponse needs `directResponse`: add it; rule 6: HTTPFilter `shop/two-settings`: `setHeaders` cannot be set for type DirectResponse: move it to an HTTPFilter of its own; rule 7: HTTPFilter `shop/newer`: The field `onlyIf` is not known: remove it; rule 8: HTTPFilter `shop/no-content`: A response with status 204 cannot have a body: remove `directResponse.bodies`; and 8 more"
    parent: Gateway shop/web http
policies:
  HTTPFilter shop/attribute:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders.request[0].from`: `client.name` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/capture:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `regexRewrite.substitution` cannot be used: it refers to `\\2`, and the pattern has no group 2: add the group, or change the number"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/cookie:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `responseRewrite.cookiePath[0].to` contains ';': remove or encode it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/host:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders.request[0].name` is `Host`, which cannot be set here: use a URLRewrite filter"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/length:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders.response[0].name` is `Content_Length`, which cannot be set here: use another header"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/newer:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: The field `onlyIf` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/no-content:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: A response with status 204 cannot have a body: remove `directResponse.bodies`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/no-key:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `credential.secretRef`: Secret `shop/api` has no key `other` with a value of at most 16 KiB: add it"
      ResolvedRefs: "False/ReferenceUnresolved: `credential.secretRef`: Secret `shop/api` has no key `other` with a value of at most 16 KiB: add it"
  HTTPFilter shop/no-page:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `directResponse.bodies[0].configMapRef`: ConfigMap `shop/pages` does not exist: create it"
      ResolvedRefs: "False/ReferenceUnresolved: `directResponse.bodies[0].configMapRef`: ConfigMap `shop/pages` does not exist: create it"
  HTTPFilter shop/no-secret:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `credential.secretRef`: Secret `shop/gone` does not exist: create it"
      ResolvedRefs: "False/ReferenceUnresolved: `credential.secretRef`: Secret `shop/gone` does not exist: create it"
  HTTPFilter shop/no-settings:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: The type DirectResponse needs `directResponse`: add it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/pattern:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `regexRedirect.pattern` cannot be used: look-around, including look-ahead and look-behind, is not supported"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/status:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `regexRedirect.statusCode` is 200: use 301, 302, 303, 307 or 308"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/two-lines:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `credential.secretRef`: Secret `shop/api` holds a value in `token` that a header cannot carry: use one line of text"
      ResolvedRefs: "False/ReferenceUnresolved: `credential.secretRef`: Secret `shop/api` holds a value in `token` that a header cannot carry: use one line of text"
  HTTPFilter shop/two-settings:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders` cannot be set for type DirectResponse: move it to an HTTPFilter of its own"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
