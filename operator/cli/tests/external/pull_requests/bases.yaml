# The repositories that the pull requests of cases.yaml edit. Each also gets parts/tests.yaml.
#
# copies:    folders of the repository, each with the folders here that fill it
# folder:    what the team writes in place of `k8s` in the guide's step
# arguments: what the guides tell the team to add to every command
# shared:    the Gateway is in the platform's repository, which has parts/edge and is checked out as ../platform. These are the
#            further arguments of each command
plain:
  copies: {k8s/shop: [parts/shop, parts/admin], k8s/edge: [parts/edge]}
  folder: k8s
  arguments: --assume-secrets
plain-shared:
  copies: {k8s: [parts/shop, parts/admin]}
  folder: k8s
  arguments: --assume-secrets
  shared: {diff: --assume-gateways, lint: -f ../platform, test: -f ../platform}
kustomize:
  copies: {".": [kustomize], k8s/base: [parts/shop, parts/admin], k8s/edge: [parts/edge]}
  folder: k8s
  arguments: --assume-secrets --render --root prod --root edge
kustomize-shared:
  copies: {".": [kustomize], k8s/base: [parts/shop, parts/admin]}
  folder: k8s
  arguments: --assume-secrets --render --root prod
  shared: &rooted {diff: --assume-gateways, lint: -f ../platform --root ../platform, test: -f ../platform --root ../platform}
flux:
  copies: {".": [flux], apps/shop: [parts/shop, parts/admin], infrastructure/edge: [parts/edge]}
  folder: "."
  arguments: --assume-secrets --root clusters/prod
flux-shared:
  copies: {".": [flux-shared], apps/shop: [parts/shop], charts/admin: [parts/chart]}
  folder: "."
  arguments: --assume-secrets --render --root clusters/prod
  shared: *rooted
argo:
  copies: {".": [argo], shop: [parts/shop], edge: [parts/edge], charts/admin: [parts/chart]}
  folder: "."
  arguments: --assume-secrets --render --root argocd
argo-shared:
  copies: {".": [argo-shared], shop: [parts/shop], shop/admin: [parts/admin]}
  folder: "."
  arguments: --assume-secrets --root argocd
  shared: *rooted
