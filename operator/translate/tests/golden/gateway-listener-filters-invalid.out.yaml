configs:
  infra/web:
    backends:
      "infra/auth:80":
        endpoints: []
    listeners:
      another-kind:
        filters:
        - message: "`filters.requests[0]`: The backend `auth` has the kind `Oracle` and the group `example.com`: only core Services, ServiceImports, XBackends and InferencePools are supported"
          reason: InvalidListenerFilterRef
          type: fail
        port: 82
        protocol:
          type: http
      another-type:
        port: 85
        protocol:
          type: http
      extension:
        port: 83
        protocol:
          type: http
      host:
        port: 84
        protocol:
          type: http
      missing:
        filters:
        - backend: infra/auth:80
          protocol: http1
          service:
            type: http
          type: externalAuth
        - message: "`filters.requests[1]`: Service `infra/nobody` does not exist: create it"
          reason: InvalidListenerFilterRef
          type: fail
        port: 80
        protocol:
          type: http
      newer:
        port: 87
        protocol:
          type: http
      not-granted:
        filters:
        - message: "`filters.requests[0]`: Service `other/auth` is in another namespace: create a ReferenceGrant in namespace `other` that allows Gateways in namespace `infra` to reference it"
          reason: RefNotPermitted
          type: fail
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: another-kind
        - listener: missing
        - listener: not-granted
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/auth:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `extension`, `host`, `another-type`, `tcp`, `newer` are not valid: see their conditions"
      Programmed: "False/Invalid: No listener is programmed: see the conditions of the listeners"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `missing`, `not-granted`, `another-kind`, `extension` have unresolved references: see their conditions"
    listeners:
      another-kind:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: an ExternalAuth filter in the listener has no `allowedResponseHeaders`, so no headers are copied from the authorization response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: The backend `auth` has the kind `Oracle` and the group `example.com`: only core Services, ServiceImports, XBackends and InferencePools are supported"
        supportedKinds: GRPCRoute, HTTPRoute
      another-type:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `filters.requests[0]`: the filter RequestHeaderModifier is not supported in a listener: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      extension:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `filters.requests[0]`: the filter ExtensionRef is not supported in a listener: replace it with an HTTPFilter or a policy of Postern that does the same"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: `extensionRef` names JWTClaimToHeader of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
        supportedKinds: GRPCRoute, HTTPRoute
      host:
        attachedRoutes: 1
        conditions:
          Accepted: "False/InvalidListenerFilter: `filters.requests[1]`: The header `host` cannot be copied from the authorization response to the request: remove it from `allowedResponseHeaders`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      missing:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: an ExternalAuth filter in the listener has no `allowedResponseHeaders`, so no headers are copied from the authorization response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[1]`: Service `infra/nobody` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
      newer:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `filters.connection` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      not-granted:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: an ExternalAuth filter in the listener has no `allowedResponseHeaders`, so no headers are copied from the authorization response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/RefNotPermitted: `filters.requests[0]`: Service `other/auth` is in another namespace: create a ReferenceGrant in namespace `other` that allows Gateways in namespace `infra` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
      tcp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/InvalidListenerFilter: `filters.requests` is only supported on HTTP and HTTPS listeners, not with protocol TCP: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
