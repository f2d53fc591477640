apiVersion: v2
name: postern
description: A Kubernetes Gateway API implementation that runs a dedicated data plane for each Gateway
type: application
version: 0.4.0
appVersion: 0.4.0
# For the data planes' safe sysctl and their sleep before a container stops.
kubeVersion: ">=1.30.0-0"
keywords: [gateway-api, gateway, ingress, proxy, http, grpc]
