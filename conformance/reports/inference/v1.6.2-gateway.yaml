GatewayAPIInferenceExtensionVersion: v1.6.2
apiVersion: gateway.networking.k8s.io/v1
date: "2027-01-09T19:29:23Z"
gatewayAPIChannel: experimental
gatewayAPIVersion: v1.7.1
implementation:
  organization: postern
  project: postern
  version: v0.4.0
kind: ConformanceReport
mode: default
profiles:
- core:
    result: success
    statistics:
      Failed: 0
      Passed: 14
      Skipped: 0
  name: Gateway
  summary: Core tests succeeded.
