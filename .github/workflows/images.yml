# Scans the images of the latest release. For each fixable vulnerability, the run's summary says whether a patch release
# fixes it, or what must be updated first. An accepted finding is listed, but does not fail the run. Publishes nothing.
name: images
on:
  workflow_dispatch:
  schedule:
    - cron: "17 5 * * 1"
permissions:
  contents: read
  packages: read
jobs:
  latest:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      tag: ${{ steps.find.outputs.tag }}
    steps:
      - id: find
        run: gh release list --json tagName,isLatest --jq '.[] | select(.isLatest) | "tag=" + .tagName' >>"$GITHUB_OUTPUT"
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  scan:
    needs: latest
    if: needs.latest.outputs.tag != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          ref: ${{ needs.latest.outputs.tag }}
      # A finding is accepted after the release, so the tag's list is out of date.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          ref: ${{ github.event.repository.default_branch }}
          path: default-branch
          sparse-checkout: scripts/release
      - run: cp default-branch/scripts/release/accepted-findings.json scripts/release/
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: npm ci --ignore-scripts
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          environment-file: scripts/release/environment.yml
          create-args: grype
          init-shell: none
      - run: echo "$MAMBA_ROOT_PREFIX/envs/release/bin" >>"$GITHUB_PATH"
      - run: npm run release -- scan
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE_REGISTRY_USER: ${{ secrets.RELEASE_REGISTRY_USER }}
          RELEASE_REGISTRY_PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD }}
          RELEASE_IMAGE: ${{ vars.RELEASE_IMAGE }}
          RELEASE_CHART_PATH: ${{ vars.RELEASE_CHART_PATH }}
