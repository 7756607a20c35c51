name: Prepare the runner
description: Installs Node.js, Go and micromamba for .ci/run, which installs everything else itself.
inputs:
  go-version:
    description: Pinned for the gate, because the overlay edits Go's source and a new release may need new patterns.
    default: "1.26"
runs:
  using: composite
  steps:
    # The oldest supported version. One group of tests installs the newer ones.
    - uses: actions/setup-node@v7
      with: { node-version: 20, package-manager-cache: false }
    - uses: actions/setup-go@v6
      with: { go-version: "${{ inputs.go-version }}", cache: false }
    - uses: mamba-org/setup-micromamba@v2
      with: { init-shell: none }
    # Isolation uses bubblewrap, whose namespaces Ubuntu restricts by default.
    - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
