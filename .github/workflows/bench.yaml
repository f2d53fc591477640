# Runs the benchmarks each week and on request. Their figures are in the log, and a missed time does not fail the run.
name: Benchmarks

on:
  schedule:
    - cron: "17 2 * * 3"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  bench:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/checks
        with:
          steps: --force bench
          cache: optimized
          save: "true"
