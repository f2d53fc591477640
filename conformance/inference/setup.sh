# Starts the cluster unless it runs, and installs Postern, the CRD of InferencePool, and the images that the suite names. A
# cluster that it has started is removed on exit. Source it in the top folder. It sets `compiled`, `crd`, and both images.
source e2e/tools.sh

module=conformance/inference
extension=sigs.k8s.io/gateway-api-inference-extension

compile() {
  go_build "$1" $module tool
  run_go -C $module test -c -o "$1/suite" .
}
compiled=$(atomically "$tools/inference-$(cat $module/{go.mod,go.sum,*.go} | digest)" compile)

folder_of() { run_go -C $module list -f '{{.Module.Dir}}' "$1"; }
crd=$(folder_of $extension/api/v1)/config/crd/bases/inference.networking.k8s.io_inferencepools.yaml
manifests=$(folder_of $extension/conformance)/resources/base.yaml
image_of() { awk -v name="/$1:" '$1 == "image:" && index($2, name) { print $2; exit }' "$manifests"; }
echo_image=$(image_of echo-basic)
picker_image=$(image_of lwepp)

# The suite refuses the Gateway API's CRDs unless they have the version of this module.
GATEWAY_API=$(awk '$1 == "sigs.k8s.io/gateway-api" { print $2 }' $module/go.mod)
export GATEWAY_API

e2e/cluster kubectl version >/dev/null 2>&1 || trap 'e2e/cluster down' EXIT
e2e/cluster up
[ -n "${POSTERN_IMAGE:-}" ] || e2e/image/build
e2e/install
# After Postern, which has to notice a CRD that comes late.
e2e/cluster kubectl apply --server-side --filename "$crd" >/dev/null
e2e/cluster kubectl wait --for condition=Established crd/inferencepools.inference.networking.k8s.io >/dev/null

# Another cluster pulls them. `e2e/cluster up` has compiled the echo server.
if [ -z "${KUBECONFIG:-}" ]; then
  e2e/cluster image "$echo_image" /echo-basic "$tools/../cluster/bin/echo-basic=/echo-basic"
  e2e/cluster image "$picker_image" /lwepp "$compiled/lwepp=/lwepp"
fi
