# Publishes a tag such as v1.2.3 to npm, with provenance. CONTRIBUTING.md has the checklist.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false, fetch-depth: 0 }
      - name: Compare the tag with main, package.json and the changelog
        run: |
          fail() { echo "::error::$1"; exit 1; }
          git merge-base --is-ancestor HEAD origin/main || fail "the tag must name a commit on main"
          version=$(jq -r .version package.json)
          [ "$GITHUB_REF_NAME" = "v$version" ] || fail "package.json has the version $version, but the tag is $GITHUB_REF_NAME"
          [ "$(grep -m1 '^## ' CHANGELOG.md)" = "## $version" ] || fail "the first section of CHANGELOG.md must be \"## $version\""
  test:
    needs: check
    uses: ./.github/workflows/full.yml
  # The build runs the scripts of dependencies, so it gets no permission to publish.
  pack:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - name: Name this repository in the package, as provenance requires
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm ci && npm pack
      - uses: actions/upload-artifact@v7
        with: { name: package, path: "seedquake-*.tgz", if-no-files-found: error }
  publish:
    needs: [test, pack]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      # Signs the provenance statement, and logs in to npm as a trusted publisher.
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with: { name: package }
      - uses: actions/setup-node@v7
        with: { node-version: 26, registry-url: "https://registry.npmjs.org", package-manager-cache: false }
      - run: npm publish ./seedquake-*.tgz --provenance --access public
        env:
          # Only for the first release, because npm can trust a workflow only for a package that exists.
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
