gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
    SupportedVersion: "False/UnsupportedVersion: The HTTPRoute CRD is from Gateway API v1.8.0, but Postern supports v1.3 to v1.7: fields that Postern does not know are rejected"
