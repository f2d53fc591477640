# Runs all jobs of the weekly tier each week and on request, and on a pull request those that cover what it changes.
name: Weekly

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  pull_request:

permissions:
  contents: read

concurrency:
  group: weekly-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  choose:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - id: list
        shell: bash
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
        run: |
          names=$(for file in .ci/steps/weekly/*.sh; do
            covers=()
            # shellcheck source=/dev/null
            source "$file"
            if [ -z "$BASE" ] || ! git diff --quiet "$BASE...HEAD" -- "$file" "${covers[@]}"; then basename "$file" .sh; fi
          done | jq -cnR '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  job:
    name: ${{ matrix.name }}
    needs: choose
    if: needs.choose.outputs.names != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.choose.outputs.names) }}
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      # This job downloads packages of Debian, which Ubuntu does not know.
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
        with:
          steps: --force weekly/${{ matrix.name }}
          cache: gate
