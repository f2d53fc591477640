name: Tools
description: Installs what .ci/run and charts/release need and do not install themselves
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
        init-shell: none
    - name: Install Rust and the C compiler for arm64
      shell: bash
      run: |
        echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
        # The oldest compiler that Postern supports, so that a release can be built again.
        version=$(sed -n 's/^rust-version = "\(.*\)"/\1.0/p' Cargo.toml)
        rustup toolchain install "$version" --profile minimal --component clippy,rustfmt
        rustup default "$version"
        sudo apt-get update -qq
        sudo apt-get install -y -qq --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross
