# Runs the cluster test suite on kind. The report is uploaded as an artifact; bench/CLUSTER.md is updated manually.
name: cluster
on:
  workflow_dispatch:
  schedule:
    - cron: "17 3 * * 1"
  pull_request:
    paths:
      [
        deploy/**,
        docker/**,
        Dockerfile,
        src/**,
        test/cluster/**,
        docs/kubernetes.md,
        docs/platforms.md,
        docs/rollout-check.md,
      ]
permissions:
  contents: read
jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      ZK_TEST_IMAGE: zk-bootstrap:test
      ZK_TEST_COMPAT_IMAGE: zk-bootstrap:compat
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: docker build --tag "$ZK_TEST_IMAGE" .
      - run: docker build --tag "$ZK_TEST_COMPAT_IMAGE" --target compat .
      - run: kind create cluster --config test/cluster/kind.yaml --wait 5m
      - run: kind load docker-image "$ZK_TEST_IMAGE" "$ZK_TEST_COMPAT_IMAGE"
      - name: Install Helm 4
        run: GOBIN="$RUNNER_TEMP/bin" go install helm.sh/helm/v4/cmd/helm@v4.2.0 && echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      # Without micromamba, the tests compile rclone and other tools, which outlasts their timeouts.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: npm run test:cluster
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: CLUSTER.md
          path: bench/CLUSTER.md
