configs:
  shop/affinity: {}
  shop/network: {}
  shop/shape: {}
  shop/unknown: {}
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/affinity:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/affinity` is malformed: `spec.pod.affinity.podAntiAfinity` is not a known Kubernetes field"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/network:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/network` is malformed: `spec.dataPlane.trustedProxies[1]`: `300.0.0.0/8` is not a network such as 10.0.0.0/8"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/shape:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/shape` is malformed: `spec.replicas`: must be a whole number, not the string \"two\""
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/unknown:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/unknown` is malformed: `spec.pod.hostNetwork`: unknown field `hostNetwork`, expected one of `labels`, `annotations`, `resources`, `nodeSelector`, `tolerations`, `affinity`, `topologySpreadConstraints`, `priorityClassName`"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
