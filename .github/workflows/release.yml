# Releases a tag by running the steps of scripts/release. A manual run is a dry run, which stops before publishing.
# After a failure, rerun the workflow to complete the release. docs/releasing.md lists the optional settings.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: release-${{ github.ref }}
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      actions: read # the rules of the github-pages environment
      contents: read
      packages: read
      pages: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: npm ci --ignore-scripts
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          environment-file: scripts/release/environment.yml
          init-shell: none
      - run: echo "$MAMBA_ROOT_PREFIX/envs/release/bin" >>"$GITHUB_PATH"
      - run: npm run release -- check
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE_REGISTRY_USER: ${{ secrets.RELEASE_REGISTRY_USER }}
          RELEASE_REGISTRY_PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD }}
          RELEASE_IMAGE: ${{ vars.RELEASE_IMAGE }}
          RELEASE_CHART_PATH: ${{ vars.RELEASE_CHART_PATH }}
          RELEASE_NPM: ${{ vars.RELEASE_NPM }}
          ZK_LOCAL_MIRROR: ${{ vars.ZK_LOCAL_MIRROR }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: build-plan
          path: release/plan.json
          overwrite: true

  test:
    needs: check
    uses: ./.github/workflows/ci.yml

  cluster:
    needs: check
    uses: ./.github/workflows/cluster.yml

  files:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - uses: ./.github/actions/setup-java
      - run: npm ci --ignore-scripts
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          environment-file: scripts/release/environment.yml
          init-shell: none
      - run: echo "$MAMBA_ROOT_PREFIX/envs/release/bin" >>"$GITHUB_PATH"
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: build-plan
          path: release
      - run: npm run release -- files
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: build-files
          path: |
            release/files
            release/site
          overwrite: true

  images:
    needs: check
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: npm ci --ignore-scripts
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: build-plan
          path: release
      - run: npm run release -- images
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: build-images-${{ matrix.runner }}
          path: release/images-*.tar
          overwrite: true
          retention-days: 7

  publish:
    needs: [test, cluster, files, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # the GitHub release
      id-token: write # keyless signatures
      packages: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: npm ci --ignore-scripts
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          environment-file: scripts/release/environment.yml
          init-shell: none
      - run: echo "$MAMBA_ROOT_PREFIX/envs/release/bin" >>"$GITHUB_PATH"
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: build-*
          merge-multiple: true
          path: release
      - run: npm run release -- assemble
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE_REGISTRY_USER: ${{ secrets.RELEASE_REGISTRY_USER }}
          RELEASE_REGISTRY_PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: assets
          path: |
            release/assets
            release/notes.md
          overwrite: true
      - if: github.event_name == 'push'
        run: npm run release -- publish
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE_REGISTRY_USER: ${{ secrets.RELEASE_REGISTRY_USER }}
          RELEASE_REGISTRY_PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD }}

  manual:
    needs: publish
    # Pages ignores a second deployment of a commit (actions/deploy-pages#383). If a release candidate deployed its manual,
    # the final release from the same commit could not replace it.
    if: github.event_name == 'push' && !contains(github.ref_name, '-')
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: build-files
          path: release
      # A deployment fails if an earlier attempt left an artifact of the same name.
      - uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with:
          name: manual-${{ github.run_attempt }}
          path: release/site
      - id: deploy
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
        with:
          artifact_name: manual-${{ github.run_attempt }}

  npm:
    needs: publish
    if: github.event_name == 'push' && vars.RELEASE_NPM == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write # trusted publishing
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
      - run: npm ci --ignore-scripts
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: build-plan
          path: release
      - run: npm run release -- npm
        env:
          GH_TOKEN: ${{ github.token }}
