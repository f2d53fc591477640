configs:
  infra/web: {}
gateways:
  infra/web:
    addresses: ""
    attachedListenerSets: 0
    conditions:
      Accepted: "False/ListenersNotValid: The Gateway has no listeners: add one"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "False/NoMatchingParent: Gateway `infra/web` has no listener: it has none"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
notes:
- "Gateway infra/web: `defaultScope` has no effect: routes attach only through their parentRefs"
