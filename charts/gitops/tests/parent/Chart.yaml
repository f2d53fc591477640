apiVersion: v2
name: platform
description: Has both of Postern's charts as dependencies. Tests copy them into its folder charts
version: 1.0.0
dependencies:
  - { name: postern-crds, version: ">=0.4.0-0", condition: postern-crds.enabled }
  - { name: postern, version: ">=0.4.0-0", condition: postern.enabled }
