configs:
  shop/duration: {}
  shop/head: {}
  shop/header: {}
  shop/hops: {}
  shop/optional: {}
  shop/proxies: {}
  shop/streams: {}
  shop/unit: {}
  shop/zero: {}
gateways:
  shop/duration:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/duration` is malformed: `spec.dataPlane.timeouts.backendIdle` is `1d`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/head:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/head` is malformed: `spec.dataPlane.maxHeadBytes` is 2000000: choose 1024 to 1048576"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/header:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/header` is malformed: `spec.dataPlane.requestId.header` is `Content-Length`, which cannot be used for request IDs: choose a header such as x-request-id"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/hops:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/hops` is malformed: `spec.dataPlane.clientAddress.hops` must be set if `from` is `Hops`, and only then"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/optional:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: `spec.dataPlane.proxyProtocol` of PosternParameters would accept no PROXY protocol header, since `trustedProxies` is empty: add the networks of the load balancers"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/proxies:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: `spec.dataPlane.clientAddress` of PosternParameters would trust no proxy, since `trustedProxies` is empty: add the networks of the load balancers"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/streams:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/streams` is malformed: `spec.dataPlane.streamsPerConnection` is 0: choose 1 to 10000"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/unit:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/unit` is malformed: `spec.dataPlane.bufferedBodies.total` is `32m`: choose 1Ki to 1Ti, such as 32Mi"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/zero:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/zero` is malformed: `spec.dataPlane.timeouts.clientIdle` is `0s`, but it cannot be disabled: choose a longer time"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
