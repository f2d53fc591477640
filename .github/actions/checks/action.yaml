name: Checks
description: Runs .ci/run on an Ubuntu runner, with the dependencies that an earlier run has compiled
inputs:
  steps:
    description: The arguments of .ci/run. Without any, it runs the gate
    default: ""
  cache:
    description: The name of the cache
    required: true
  save:
    description: Whether this job fills the cache if it is missing
    default: "false"
runs:
  using: composite
  steps:
    - uses: ./.github/actions/tools
    - name: Prepare the runner
      shell: bash
      run: |
        # Room for the compiler's output.
        sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/share/swift /usr/local/.ghcup /opt/hostedtoolcache/CodeQL
        # Under systemd, packages would start their servers.
        printf '#!/bin/sh\nexit 101\n' | sudo tee /usr/sbin/policy-rc.d >/dev/null
        sudo chmod +x /usr/sbin/policy-rc.d
        # Servers that give up root still have to reach the checkout and the cache.
        chmod o+x "$HOME"
        # The checks run as root, and some of them clone the checkout.
        sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
        sudo git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
    - id: cache
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        key: ${{ inputs.cache }}-${{ hashFiles('Cargo.*', '**/go.sum', 'e2e/tools.*', '.ci/compile') }}
        path: |
          ~/.cache/go-build
          ~/.cache/postern
          ~/.cargo/registry
    # The test cluster needs root.
    - name: Run the checks
      shell: bash
      env:
        STEPS: ${{ inputs.steps }}
      run: |
        read -ra steps <<<"$STEPS"
        sudo env "PATH=$PATH" "HOME=$HOME" "DEBIAN_MIRROR=${DEBIAN_MIRROR:-}" .ci/run "${steps[@]}"
    - name: Leave out what the next commit compiles again
      if: inputs.save == 'true' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: |
        sudo chown -R "$USER" ~/.cache ~/.cargo
        find ~/.cache/postern/target -type f ! -path '*/build/*' \( -name 'libpostern*' -o -executable ! -name '*.*' \) -delete
    - if: inputs.save == 'true' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        key: ${{ steps.cache.outputs.cache-primary-key }}
        path: |
          ~/.cache/go-build
          ~/.cache/postern
          ~/.cargo/registry
