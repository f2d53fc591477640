# Runs the gate on pull requests, on main, and before a release.
name: Check

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      - name: Make room for the compiler's output
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      # The test cluster needs root.
      - name: Run the gate
        run: sudo env "PATH=$PATH" "HOME=$HOME" .ci/run

  dockerfile:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      matrix:
        architecture: [amd64, arm64]
    env:
      PLATFORM: linux/${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the image
        run: docker build --platform "$PLATFORM" --build-arg PROFILE=release -f e2e/image/Dockerfile -t localhost/postern .
      - name: Install an emulator
        if: matrix.architecture != 'amd64'
        run: sudo apt-get update -qq && sudo apt-get install -y -qq qemu-user-static
      - name: Run the image
        run: docker run --rm --platform "$PLATFORM" localhost/postern --version
