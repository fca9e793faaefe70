# The tools that the release needs in addition to Docker and the GitHub CLI. The workflow and the rehearsal install them.
name: release
channels: [conda-forge]
dependencies:
  - cosign=3.0.4
  - crane=0.21.6
  - kubernetes-client=1.34
  - kubernetes-helm=4.2
  - syft=1.44.0
