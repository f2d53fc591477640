# Runs the long tier each week, on request and before a release.
name: Long

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      # Its cache also keeps the programs of the last release.
      - uses: ./.github/actions/checks
        with:
          steps: --force long
          cache: long
          save: "true"
