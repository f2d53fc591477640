configs:
  shop/web:
    accessPolicies:
      shop/bad-network:
        fault:
          message: "`trustedAddresses[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address"
          reason: Invalid
      shop/entries:
        authentication:
        - method:
            basic:
              realm: Restricted
              users:
                ada: "{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="
      shop/granted:
        authentication:
        - method:
            basic:
              realm: Restricted
              users:
                ada: "{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="
        trustedAddresses:
        - 10.0.0.0/8
        - "::1/128"
      shop/no-entry:
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `shop/file` has no usable user; the entry `auth` is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`"
          reason: ReferenceUnresolved
      shop/not-granted:
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `platform/admins` is in another namespace: create a ReferenceGrant in namespace `platform` that allows AccessPolicies in namespace `shop` to reference it"
          reason: RefNotPermitted
    listeners:
      http:
        guards:
          levels:
          - - shop/bad-network
            - shop/entries
            - shop/granted
            - shop/no-entry
            - shop/not-granted
        port: 80
        protocol:
          type: http
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "False/InvalidPolicy: AccessPolicy `shop/not-granted` is invalid, so the traffic that it covers is refused, and requests get 500: see its conditions"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  AccessPolicy shop/bad-network:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `trustedAddresses[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/entries:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: `authentication.anyOf[0].basic.secretRef`: Secret `shop/entries`: the entry `bob` is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/granted:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/no-entry:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].basic.secretRef`: Secret `shop/file` has no usable user; the entry `auth` is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[0].basic.secretRef`: Secret `shop/file` has no usable user; the entry `auth` is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`"
  AccessPolicy shop/not-granted:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].basic.secretRef`: Secret `platform/admins` is in another namespace: create a ReferenceGrant in namespace `platform` that allows AccessPolicies in namespace `shop` to reference it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/RefNotPermitted: `authentication.anyOf[0].basic.secretRef`: Secret `platform/admins` is in another namespace: create a ReferenceGrant in namespace `platform` that allows AccessPolicies in namespace `shop` to reference it"
