- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [backendpolicies.postern.dev, backendtlspolicies.gateway.networking.k8s.io, gatewayclasses.gateway.networking.k8s.io, gateways.gateway.networking.k8s.io, grpcroutes.gateway.networking.k8s.io, httpfilters.postern.dev, httproutes.gateway.networking.k8s.io, listenersets.gateway.networking.k8s.io, posternparameters.postern.dev, referencegrants.gateway.networking.k8s.io, serviceimports.multicluster.x-k8s.io, tcproutes.gateway.networking.k8s.io, tlsroutes.gateway.networking.k8s.io, trafficpolicies.postern.dev, udproutes.gateway.networking.k8s.io, xbackends.gateway.networking.x-k8s.io, xbackendtrafficpolicies.gateway.networking.x-k8s.io, xtelemetrypolicies.gateway.networking.x-k8s.io]
  verbs: [get]
