version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: { interval: monthly }
    groups:
      all:
        patterns: ["*"]
  - package-ecosystem: gomod
    directory: /test/support/kubernetes/tools
    schedule: { interval: monthly }
    groups:
      all:
        patterns: ["*"]
  - package-ecosystem: pip
    directory: /test/support/kubernetes/tools
    schedule: { interval: monthly }
    groups:
      all:
        patterns: ["*"]
