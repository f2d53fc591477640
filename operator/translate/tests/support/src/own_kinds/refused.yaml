# Mistakes in Postern's own policies and filters, by kind. Each case has the field that is blamed, a part of the message, and a spec.
# A policy without `targetRefs` gets a valid target.
AccessPolicy:
- [spec, at least one entry, {targetRefs: []}]
- ["spec.targetRefs[0]", a target must be a Gateway, {targetRefs: [{group: "", kind: Service, name: a}]}]
- ["spec.targetSelectors[0]", a target must be a Gateway, {targetSelectors: [{group: example.com, kind: HTTPRoute}]}]
- [spec, addresses is the only check, {targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: a}], csrf: {}}]
- [spec, addresses is the only check, {targetSelectors: [{kind: UDPRoute}], authorization: {allow: []}}]
- [spec.mode, unsupported value, {mode: Warn}]
- ["spec.exempt[0]", at least one of path, {exempt: [{headers: []}]}]
- [spec.addresses.alow, unknown field, {addresses: {alow: [10.0.0.0/8]}}]
- [spec.authentication.anyOf, at least 1 item, {authentication: {anyOf: []}}]
- ["spec.authentication.anyOf[0]", exactly one of basic, {authentication: {anyOf: [{}]}}]
- ["spec.authentication.anyOf[0]", exactly one of basic,
   {authentication: {anyOf: [{basic: {secretRef: {name: a}}, clientCertificate: {}}]}}]
- ["spec.authentication.anyOf[0].apiKey.from[0]", exactly one of header,
   {authentication: {anyOf: [{apiKey: {secretRefs: [{name: a}], from: [{header: a, cookie: b}]}}]}}]
- ["spec.authentication.anyOf[0].apiKey.from[0].prefix", prefix cannot be set,
   {authentication: {anyOf: [{apiKey: {secretRefs: [{name: a}], from: [{cookie: a, prefix: b}]}}]}}]
- ["spec.authentication.anyOf[0].jwt.keys", exactly one of url, {authentication: {anyOf: [{jwt: {issuer: a, keys: {}}}]}}]
- ["spec.authentication.anyOf[0].jwt.algorithms[0]", unsupported value,
   {authentication: {anyOf: [{jwt: {issuer: a, algorithms: [none]}}]}}]
- ["spec.authentication.anyOf[0].jwt.provider.caCertificateRef", caCertificateRef cannot be set,
   {authentication: {anyOf: [{jwt: {issuer: a, provider: {backendRef: {name: a, port: 80}, caCertificateRef: {name: a}}}}]}}]
- ["spec.authentication.anyOf[0].oidc", exactly one of clientID, {authentication: {anyOf: [{oidc: {issuer: a}}]}}]
- ["spec.authentication.anyOf[0].oidc", exactly one of clientID,
   {authentication: {anyOf: [{oidc: {issuer: a, clientID: b, clientIDRef: {name: a}}}]}}]
- ["spec.authentication.anyOf[0].oidc.callbackURL", needs session.cookieDomain,
   {authentication: {anyOf: [{oidc: {issuer: a, clientID: b, callbackURL: c}}]}}]
- ["spec.authentication.anyOf[0].oidc.callbackURL", together with paths.callback,
   {authentication: {anyOf: [{oidc: {issuer: a, clientID: b, callbackURL: c, paths: {callback: /c}, session: {cookieDomain: a}}}]}}]
- ["spec.authentication.anyOf[0].oidc.forward", cannot be forwarded,
   {authentication: {anyOf: [{oidc: {issuer: a, clientID: b, forward: IDToken, session: {refresh: false}}}]}}]
- ["spec.exempt[0].hostnames", at least 1 item, {exempt: [{hostnames: [], method: GET}]}]
- ["spec.authorization.allow[0].addresses", at least 1 item, {authorization: {allow: [{addresses: [], methods: [GET]}]}}]
- [spec.external.timeout, longer than 0s, {external: {backendRef: {name: a, port: 80}, http: {}, timeout: 0s}}]
- ["spec.authentication.anyOf[0].oidc.session.ttl", longer than 0s,
   {authentication: {anyOf: [{oidc: {issuer: a, clientID: b, session: {ttl: 0s}}}]}}]
- ["spec.authorization.allow[0].claims[0].anyOf", at least 1 item, {authorization: {allow: [{claims: [{name: sub, anyOf: []}]}]}}]
- [spec.external, exactly one of forwardAuth, {external: {backendRef: {name: a, port: 80}}}]
- [spec.external, exactly one of forwardAuth, {external: {backendRef: {name: a, port: 80}, http: {}, grpc: {}}}]
- [spec.external.cache, cache cannot be set,
   {external: {backendRef: {name: a, port: 80}, forwardAuth: {path: /, authRequest: {}}, cache: {ttl: 1s}}}]
- [spec.external.cache.ttl, ttl cannot be longer, {external: {backendRef: {name: a, port: 80}, http: {}, cache: {ttl: 61m}}}]
- [spec.external.forwardBody, forwardBody cannot be set,
   {external: {backendRef: {name: a, port: 80}, forwardAuth: {path: /}, forwardBody: {maxSize: 1}}}]
- [spec.trustedAddresses, use addresses.allow, {trustedAddresses: [10.0.0.0/8]}]
- ["spec.authentication.anyOf[0].basic.secretRef.key", key cannot be set,
   {authentication: {anyOf: [{basic: {secretRef: {name: a, key: b, entryPerUser: true}}}]}}]
- [spec.external.forwardAuth.signIn, write the parameter into,
   {external: {backendRef: {name: a, port: 80}, forwardAuth: {path: /, authRequest: {}, signIn: {url: /a, redirectParameter: b}}}}]
- [spec.external.forwardAuth.authRequest.method, unsupported value,
   {external: {backendRef: {name: a, port: 80}, forwardAuth: {path: /, authRequest: {method: CONNECT}}}}]
# Policies for a GatewayClass
- [spec, must have addresses, {targetRefs: &class [&one {group: gateway.networking.k8s.io, kind: GatewayClass, name: a}]}]
- [spec.targetRefs, only GatewayClasses,
   {targetRefs: &mixed [*one, {group: gateway.networking.k8s.io, kind: Gateway, name: a}], csrf: {}}]
- [spec.targetRefs, only GatewayClasses, {targetRefs: *class, targetSelectors: [{kind: Gateway}], csrf: {}}]
- [spec.targetRefs, without sectionName,
   {targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: a, sectionName: b}], csrf: {}}]
- [spec.targetRefs, at most 16,
   {targetRefs: [*one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one, *one], csrf: {}}]
- ["spec.targetSelectors[0]", a target must be a Gateway, {targetSelectors: [{kind: GatewayClass}], csrf: {}}]
- ["spec.targetRefs[0].exemptNamespaces", needs the kind GatewayClass,
   {targetRefs: &exempting [{group: gateway.networking.k8s.io, kind: Gateway, name: a, exemptNamespaces: {matchLabels: {a: b}}}]}]
- ["spec.targetRefs[0].exemptNamespaces", at least one label,
   {targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: a, exemptNamespaces: {matchLabels: {}}}], csrf: {}}]
- [spec.external, cannot be Allow, {targetRefs: *class, external: {backendRef: {name: a, port: 80}, http: {}, onFailure: Allow}}]
- [spec.replaceable, cannot be replaceable, {targetRefs: *class, csrf: {}, replaceable: true}]
- [spec.authentication, sessions of another,
   {targetRefs: *class,
    authentication: {anyOf: [{oidc: {issuer: "https://a.test", clientID: a, session: {cookieDomain: a.test}}}]}}]
- [spec.authentication, sessions of another,
   {targetRefs: *class,
    authentication: {anyOf: [{oidc: {issuer: "https://a.test", clientID: a, session: {secretRef: {name: a}}}}]}}]
- [spec.authentication, needs secretRef, {targetRefs: *class, authentication: {anyOf: [{clientCertificate: {}}]}}]
- [spec.addresses.allow, must have networks, {targetRefs: *class, addresses: {allow: [10.0.0.0/8, 10.0.0.0/33]}}]
- [spec.addresses.allow, must have networks, {targetRefs: *class, addresses: {allow: [10.0.0/8]}}]
- [spec.addresses.deny, must have networks, {targetRefs: *class, addresses: {deny: [192.0.2.256]}}]
- [spec.trustedAddresses, must have networks,
   {targetRefs: *class, authentication: {anyOf: [{basic: {secretRef: {name: a}}}]}, trustedAddresses: [office]}]
RateLimitPolicy:
- ["spec.targetRefs[0]", a target must be a GatewayClass,
   {targetRefs: [{group: "", kind: Service, name: a}], limits: [{name: a, concurrent: 1}]}]
- [spec.targetRefs, only GatewayClasses, {targetRefs: *mixed, limits: [{name: a, concurrent: 1}]}]
- [spec.service, cannot be Allow,
   {targetRefs: *class, limits: [{name: a, concurrent: 1}], service: {backendRef: {name: a, port: 80}, domain: a, onFailure: Allow}}]
- [spec.statusCode, at least 400, {statusCode: 200, limits: [{name: a, concurrent: 1}]}]
- [spec, at least one entry, {targetRefs: [], limits: [{name: a, concurrent: 1}]}]
- ["spec.targetSelectors[0]", a target must be a Gateway, {targetSelectors: [{kind: TCPRoute}], limits: [{name: a, concurrent: 1}]}]
- [spec.limits, at least 1 item, {limits: []}]
- ["spec.limits[1]", must be unique, {limits: [{name: a, concurrent: 1}, {name: a, concurrent: 2}]}]
- ["spec.limits[0]", exactly one of requests, {limits: [{name: a}]}]
- ["spec.limits[0]", exactly one of requests, {limits: [{name: a, requests: 1, per: 1s, concurrent: 1}]}]
- ["spec.limits[0].per", per must be set, {limits: [{name: a, requests: 1}]}]
- ["spec.limits[0].per", per must be set, {limits: [{name: a, concurrent: 1, per: 1s}]}]
- ["spec.limits[0].per", longer than 0s, {limits: [{name: a, requests: 1, per: 0s}]}]
- ["spec.limits[0].burst", burst can only be set, {limits: [{name: a, concurrent: 1, burst: 2}]}]
- ["spec.limits[0].match[0]", at least one of path, {limits: [{name: a, concurrent: 1, match: [{}]}]}]
- ["spec.limits[0].cost", unknown field, {limits: [{name: a, concurrent: 1, cost: 2}]}]
- [spec.scope, unsupported value, {scope: Cluster, limits: [{name: a, concurrent: 1}]}]
TrafficPolicy:
- [spec.targetRefs, only GatewayClasses, {targetRefs: *mixed}]
- ["spec.targetRefs[0].exemptNamespaces", needs the kind GatewayClass, {targetRefs: *exempting}]
- ["spec.responseHeaders.computed[0]", exactly one of from and value, {responseHeaders: {computed: [{name: a, from: url.path, value: b}]}}]
- ["spec.errorResponses[0].statusCode", together with backendRef.useStatus,
   {errorResponses: [{statuses: [404], statusCode: 200, backendRef: {name: a, port: 80, useStatus: true}}]}]
- [spec, at least one entry, {targetRefs: [], targetSelectors: []}]
- ["spec.targetRefs[0]", a target must be a Gateway, {targetRefs: [{group: "", kind: Service, name: a}]}]
- ["spec.targetRefs[0]", a target must be a Gateway, {targetRefs: [{group: networking.istio.io, kind: Gateway, name: a}]}]
- ["spec.targetRefs[0].namespace", unknown field,
   {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: a, namespace: b}]}]
- ["spec.targetSelectors[0]", a target must be a Gateway, {targetSelectors: [{kind: TCPRoute}]}]
- ['spec.targetSelectors[0].matchLabels["a b"]', a key must be, {targetSelectors: [{kind: Gateway, matchLabels: {a b: c}}]}]
- ["spec.targetSelectors[0].matchExpressions[0].values", values must be set,
   {targetSelectors: [{kind: Gateway, matchExpressions: [{key: a, operator: In}]}]}]
- ["spec.targetSelectors[0].matchExpressions[0].values", values must be set,
   {targetSelectors: [{kind: Gateway, matchExpressions: [{key: a, operator: Exists, values: [b]}]}]}]
- ["spec.enforce[1]", enforce can only name, {enforce: [compression, retry], compression: {}}]
- ["spec.enforce[0]", enforce can only name, {enforce: [cache], retry: {}}]
- ["spec.enforce[1]", duplicate value, {enforce: [compression, compression], compression: {}}]
- [spec.modelRouting, before a route is selected,
   {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}], modelRouting: {paths: [/v1]}}]
- [spec.modelRouting, before a route is selected, {targetRefs: [], targetSelectors: [{kind: GRPCRoute}], modelRouting: {paths: [/v1]}}]
- [spec.modelRouting.paths, is required, {targetRefs: [], targetSelectors: [{kind: Gateway}], modelRouting: {}}]
- [spec.modelRouting.paths, at least 1 item, {targetRefs: [], targetSelectors: [{kind: Gateway}], modelRouting: {paths: []}}]
- ["spec.modelRouting.paths[0]", a path such as, {targetRefs: [], targetSelectors: [{kind: Gateway}], modelRouting: {paths: [v1]}}]
- ["spec.modelRouting.paths[0]", a path such as, {targetRefs: [], targetSelectors: [{kind: Gateway}], modelRouting: {paths: [/a/../b]}}]
- ["spec.enforce[0]", enforce can only name, {enforce: [modelRouting], retry: {}}]
- [spec.timeouts.idle, a duration such as, {timeouts: {idle: 1d}}]
- [spec.timeouts.backendRequest, cannot be longer, {timeouts: {request: 1s, backendRequest: 2s}}]
- ["spec.enforce[0]", enforce can only name, {enforce: [useClientProtocol], retry: {}}]
- ["spec.retry.codes[0]", at least 400, {retry: {codes: [200]}}]
- [spec.requestBody.max, a size in bytes, {requestBody: {max: 10m}}]
- [spec.requestBody.max, at least 0, {requestBody: {max: -1}}]
- [spec.requestBuffer.size, is required, {requestBuffer: {}}]
- ["spec.compression.encodings[0]", unsupported value, {compression: {encodings: [deflate]}}]
- ["spec.compression.types[0]", a media type, {compression: {types: [html]}}]
- ["spec.responseHeaders.set[0].value", printable ASCII, {responseHeaders: {set: [{name: a, value: "b\r\nc: d"}]}}]
- ["spec.errorResponses[0]", exactly one of bodies, {errorResponses: [{statuses: [404], bodies: []}]}]
- ["spec.errorResponses[0]", exactly one of bodies,
   {errorResponses: [{statuses: [404], redirect: {location: /}, backendRef: {name: a, port: 80}}]}]
- ["spec.errorResponses[0].statuses[0]", at least 400, {errorResponses: [{statuses: [302], redirect: {location: /}}]}]
- ["spec.errorResponses[0].statuses[0]", a range such as, {errorResponses: [{statuses: [5xx], redirect: {location: /}}]}]
- ["spec.errorResponses[0].statusCode", use redirect.statusCode,
   {errorResponses: [{statuses: [404], redirect: {location: /}, statusCode: 301}]}]
- ["spec.errorResponses[0].redirect.location", an absolute URL, {errorResponses: [{statuses: [404], redirect: {location: a}}]}]
- ["spec.errorResponses[0].bodies[0]", exactly one of text, {errorResponses: [{statuses: [404], bodies: [{contentType: a/b}]}]}]
BackendPolicy:
- [spec, at least one entry, {targetRefs: []}]
- ["spec.targetRefs[0]", a target must be a Service, {targetRefs: [{group: "", kind: XBackend, name: a}]}]
- ["spec.targetSelectors[0]", a target must be a Service, {targetSelectors: [{kind: HTTPRoute}]}]
- ["spec.enforce[0]", enforce can only name, {enforce: [tls]}]
- [spec.loadBalancing.hashOn, hashOn must be set, {loadBalancing: {algorithm: ConsistentHash}}]
- [spec.loadBalancing.hashOn, hashOn must be set, {loadBalancing: {hashOn: [client.address]}}]
- ["spec.loadBalancing.hashOn[0]", "client.address, client.port", {loadBalancing: {algorithm: ConsistentHash, hashOn: [ip]}}]
- [spec.loadBalancing.slowStart, slowStart cannot be set,
   {loadBalancing: {algorithm: ConsistentHash, hashOn: [url.path], slowStart: 1s}}]
- [spec.health.active.interval, at least 1s, {health: {active: {interval: 999ms}}}]
- [spec.health.active.timeout, longer than 0s, {health: {active: {timeout: 0m0s}}}]
- [spec.health.active.http.path, begins with '/', {health: {active: {http: {path: ready}}}}]
- [spec.health.passive.count, at least 1 item, {health: {passive: {count: []}}}]
- [spec.health.minHealthy, a percentage, {health: {minHealthy: 101%}}]
- [spec.health.active.grpc, together with http, {health: {active: {http: {}, grpc: {}}}}]
- [spec.limits.pendingTimeout, longer than 0s, {limits: {pendingTimeout: 0s}}]
- [spec.fallback.port, at least 1, {fallback: {name: standby, port: 0}}]
- [spec.limits.requests, at least 1, {limits: {requests: 0}}]
- [spec.tls.fingerprints, fingerprints must be set, {tls: {verify: Pinned}}]
- [spec.tls.fingerprints, fingerprints must be set,
   {tls: {verify: None, fingerprints: [9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08]}}]
- ["spec.tls.fingerprints[0]", a SHA-256 fingerprint, {tls: {verify: Pinned, fingerprints: ["9f:86"]}}]
- [spec.protocol, unsupported value, {protocol: HTTP3}]
- ["spec.enforce[0]", enforce can only name, {enforce: [protocol]}]
HTTPFilter:
- ["spec.setHeaders.request[0]", exactly one of from and value, {type: SetHeaders, setHeaders: {request: [{name: a}]}}]
- ["spec.setHeaders.request[0]", only be set for response headers,
   {type: SetHeaders, setHeaders: {request: [{name: a, value: b, statuses: [200]}]}}]
- [spec.type, is required, {}]
- [spec.regexRewrite, regexRewrite must be set, {type: RegexRewrite}]
- [spec.regexRedirect, regexRedirect must be set, {type: RegexRedirect}]
- [spec.directResponse, directResponse must be set, {type: DirectResponse}]
- [spec.setHeaders, setHeaders must be set, {type: DirectResponse, directResponse: {}, setHeaders: {}}]
- [spec.responseRewrite.body.replace, at least 1 item, {type: ResponseRewrite, responseRewrite: {body: {replace: []}}}]
- [spec.responseRewrite, responseRewrite must be set, {type: ResponseRewrite}]
- [spec.credential, credential must be set, {type: Credential}]
- [spec.backend, backend must be set, {type: Backend}]
- [spec.claims, claims must be set, {type: Claims}]
- [spec.claims.jwt, is required, {type: Claims, claims: {optional: true}}]
- [spec.claims.jwt.keys, exactly one of url, {type: Claims, claims: {jwt: {issuer: a, keys: {}}}}]
- [spec.regexRedirect.statusCode, unsupported value, {type: RegexRedirect, regexRedirect: {pattern: a, location: /, statusCode: 200}}]
- ["spec.directResponse.bodies[0].text", at most 65536 bytes,
   {type: DirectResponse, directResponse: {bodies: [{contentType: text/plain, text: "@65538 bytes"}]}}]
