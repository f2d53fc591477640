# Runs the long tier each week, on request and before a release, with a job for each step.
name: Long

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  # Compiles the dependencies once for all steps.
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    outputs:
      names: ${{ steps.list.outputs.names }}
      stale: ${{ steps.profile.outputs.stale }}
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          names=$(.ci/run --list-long | jq -cnR '[inputs] - ["tools", "programs", "node"]')
          echo "names=$names" >>"$GITHUB_OUTPUT"
      - uses: ./.github/actions/checks
        with:
          steps: tools build programs node
          cache: long
          save: "true"
      - id: profile
        run: charts/release/train --check || echo stale=true >>"$GITHUB_OUTPUT"

  step:
    needs: prepare
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.prepare.outputs.names) }}
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      # This step downloads packages of Debian, which Ubuntu does not know.
      - name: Take Debian's mirror and keys from its image
        if: matrix.name == 'applications'
        shell: bash
        run: |
          debian() { docker run --rm debian:trixie-slim "$@"; }
          keyring=/usr/share/keyrings/debian-archive-keyring.gpg
          debian cat $keyring | sudo tee $keyring >/dev/null
          mirror=$(debian sed -n '/^URIs: /{s///p;q}' /etc/apt/sources.list.d/debian.sources)
          echo "DEBIAN_MIRROR=$mirror" >>"$GITHUB_ENV"
      - uses: ./.github/actions/checks
        env:
          # A stale compiler profile must not hold up a security update.
          STALE_PROFILE: ${{ github.ref_type == 'tag' && needs.prepare.outputs.stale == 'true' }}
        with:
          steps: tools node ${{ matrix.name }}
          cache: long
