# The tools of the cluster workflow. Helm must be a release build, because other builds do not print the rollout check's report.
name: cluster
channels: [conda-forge]
dependencies:
  - kubernetes-client=1.34
  - kubernetes-helm=4.2
  - rclone=1.73
