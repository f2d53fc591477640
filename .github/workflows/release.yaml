# Publishes a tag such as v0.4.0: the image and the charts in your registry, and all files as a GitHub release. Needs:
#
# - the variable REGISTRY, such as registry.example.com/team, and the secrets REGISTRY_USERNAME and REGISTRY_PASSWORD
# - the secrets COSIGN_PRIVATE_KEY and COSIGN_PASSWORD, from `cosign generate-key-pair`
# - for the manual, GitHub Pages with the source "GitHub Actions", and an environment github-pages that admits the tags v*
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

env:
  REGISTRY: ${{ vars.REGISTRY }}

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - name: Check that a registry is named
        run: ': "${REGISTRY:?set the variable REGISTRY of the repository, such as registry.example.com/team}"'
      - name: Compare the tag with Cargo.toml
        run: |
          grep -qxF "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml && exit
          echo "Cargo.toml does not have the version of the tag $GITHUB_REF_NAME" >&2
          exit 1

  check:
    needs: version
    uses: ./.github/workflows/check.yaml

  # The weekly tier and the benchmarks have workflows of their own, and hold up no release.
  long:
    needs: version
    uses: ./.github/workflows/long.yaml

  test:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        name: [install, load, scale]
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/checks
        with:
          steps: tools
          cache: optimized
      - name: Run the job
        env:
          JOB: release/${{ matrix.name }}
        run: |
          # A stale compiler profile must not hold up a security update.
          stale=false
          charts/release/train --check || stale=true
          sudo env "PATH=$PATH" "HOME=$HOME" "STALE_PROFILE=$stale" .ci/run --force "$JOB"

  # The build scripts of dependencies run here, where there is no key and no permission to write. What is signed uses no cache.
  compile:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      matrix:
        architecture: [amd64, arm64]
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      # A stale profile only makes the data plane slower, and must not hold up a security update.
      - run: charts/release/train --check || echo "::warning::The compiler profile is stale. charts/release/train records it again"
      - run: charts/release/compile ${{ matrix.architecture }} "$RUNNER_TEMP/programs"
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: ${{ matrix.architecture }}
          path: ${{ runner.temp }}/programs
          if-no-files-found: error

  publish:
    needs: [check, long, test, compile]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          path: ${{ runner.temp }}/programs
      - name: Log in to the registry
        env:
          USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: docker login "${REGISTRY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
      - name: Build and push the release
        env:
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
        run: |
          # Artifacts lose their modes.
          chmod +x "$RUNNER_TEMP"/programs/*/*
          source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          charts/release/build --registry "$REGISTRY" --key env://COSIGN_PRIVATE_KEY \
            --programs "$RUNNER_TEMP/programs" --source "$source" --downloads "$source/releases/download/$GITHUB_REF_NAME" release
          charts/release/push --key env://COSIGN_PRIVATE_KEY release >"$RUNNER_TEMP/commands"
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # GitHub does not tell this from a tag such as v0.4.0-rc.1, and would offer that as the latest release.
          prerelease=false
          [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true
          {
            echo "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/CHANGELOG.md). To install:"
            echo '```sh'
            cat "$RUNNER_TEMP/commands"
            echo '```'
          } | gh release create "$GITHUB_REF_NAME" release/* --verify-tag --prerelease="$prerelease" --notes-file -

  # A pre-release does not replace the manual.
  site:
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: docs/site/build "$RUNNER_TEMP/site"
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: ${{ runner.temp }}/site
      - id: deploy
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
