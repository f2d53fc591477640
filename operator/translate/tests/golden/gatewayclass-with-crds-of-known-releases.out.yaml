gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
    SupportedVersion: "True/SupportedVersion: The installed version of the Gateway API CRDs is supported"
