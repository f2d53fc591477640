apiVersion: v2
name: postern-crds
description: CustomResourceDefinitions for the chart postern. They are kept when the release is uninstalled
type: application
version: 0.4.0
appVersion: 0.4.0
# For validation rules in CEL.
kubeVersion: ">=1.30.0-0"
keywords: [gateway-api, gateway, crd]
