configs:
  infra/group:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/kind:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/malformed:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/missing:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/not-permitted:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/permitted:
    listeners:
      http:
        port: 80
        protocol:
          type: http
expiries:
  certificates/a: 2082758400
gateways:
  infra/group:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/InvalidClientCertificateRef: The certificate reference names Secret `a` of group `wrong.group.company.io`: refer to a Secret, and leave out `group`"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/kind:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/InvalidClientCertificateRef: The certificate reference names WrongKind `a`: refer to a Secret, and leave out `group`"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/malformed:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/InvalidClientCertificateRef: Secret `infra/malformed` holds no PEM certificate in tls.crt"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/missing:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/InvalidClientCertificateRef: Secret `infra/nowhere` does not exist: create it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/not-permitted:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/RefNotPermitted: Secret `certificates/b` is in another namespace: create a ReferenceGrant in namespace `certificates` that allows Gateways in namespace `infra` to reference it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/permitted:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
