name: Prepare the container
description: Installs Go and micromamba in a container of Debian 12 with Node.js. .ci/run installs everything else itself.
runs:
  using: composite
  steps:
    # The version is pinned, because the overlay edits Go's source and a new release may need new patterns.
    - uses: actions/setup-go@v6
      with: { go-version: "1.27", cache: false }
    - uses: mamba-org/setup-micromamba@v2
      with: { init-shell: none }
    # The checkout belongs to the runner's user, and the steps run as root.
    - run: git config --system --add safe.directory '*'
      shell: bash
    # Isolation uses bubblewrap, whose namespaces the runner's kernel restricts by default.
    - run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      shell: bash
