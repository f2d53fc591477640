#!/bin/sh
# Runs Helm for Kustomize, which passes the names in `helmCharts` where Helm takes options, such as one that runs a program.
for argument; do
  case "$argument" in
    -c | -f | --api-versions | --debug | --devel | --generate-name | --include-crds | --kube-version | --name-template) ;;
    --namespace | --no-hooks | --repo | --short | --skip-tests | --untar | --untardir | --values | --version) ;;
    -*)
      printf 'Helm would take %s for an option: correct it in helmCharts\n' "$argument" >&2
      exit 2
      ;;
  esac
done
exec helm "$@"
