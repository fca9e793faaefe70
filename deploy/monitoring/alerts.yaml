# Alert rules for ZooKeeper ensembles, on the servers' own Prometheus metrics (ZooKeeper 3.6 and newer).
#
# One scrape job is one ensemble: a ServiceMonitor makes the job's name from the headless Service, elsewhere give each
# ensemble a separate job. The labels `namespace` and `pod` are used where they exist.
#
# A server without a quorum stops exporting quorum_size, outstanding_requests and the other numbers of what it serves.
# looking_count, the elections since the start of the process, is exported always, and stays 0 on a standalone server.
#
# From ZooKeeper 3.10 on some series have other names, looking_count_total for looking_count: the rules take both.
#
# Each runbook_url is relative to the repository; README.md has the command that puts an address before it.
groups:
  - name: zookeeper-ensemble
    rules:
      # The last hour counts, so that it also fires when all servers are gone.
      - alert: ZooKeeperNoLeader
        expr: |
          count by (namespace, job) (
            (last_over_time(looking_count[1h]) or last_over_time(looking_count_total[1h])) > 0
          )
          unless on (namespace, job) quorum_size
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The ensemble {{ $labels.job }} has no leader and serves no client
          description: >-
            Servers scraped in the last hour: {{ $value }}. None of them has a quorum.
            Reads and writes fail until a majority of the voters runs and can reach each other.
          runbook_url: docs/troubleshooting.md#no-leader

      # quorum_size is the number of configured voters. It does not change when a server fails.
      - alert: ZooKeeperFollowersMissing
        expr: synced_followers < quorum_size - 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader {{ or $labels.pod $labels.instance }} has followers missing
          description: >-
            Followers in sync with the leader: {{ $value }}, fewer than the other voters.
            The ensemble serves, and tolerates fewer failures than it should.
          runbook_url: docs/troubleshooting.md#followers-missing

      # With 3 voters at most 1 follower in sync, with 5 at most 2: the leader and these are just a majority.
      - alert: ZooKeeperNoSpareServer
        expr: synced_followers <= floor(quorum_size / 2)
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The ensemble of leader {{ or $labels.pod $labels.instance }} does not tolerate another failure
          description: >-
            Followers in sync with the leader: {{ $value }}. With the leader that is just a majority of the voters.
            When one more server fails or restarts, no client is served.
          runbook_url: docs/troubleshooting.md#no-spare-server

      - alert: ZooKeeperElectionChurn
        expr: (increase(looking_count[30m]) or increase(looking_count_total[30m])) > 6
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} keeps looking for a leader"
          description: >-
            Elections in the last 30 minutes: {{ printf "%.0f" $value }}.
            Clients are not served during an election. A rolling update causes up to one for each server.
          runbook_url: docs/troubleshooting.md#election-churn

      # spec.replicas comes from kube-state-metrics, so this is for Kubernetes only. quorum_size counts voters: where some
      # replicas are observers, subtract their number from kube_statefulset_replicas, as the chart does.
      - alert: ZooKeeperMembersNotWanted
        expr: |
          max by (namespace, job, statefulset) (
            label_replace(quorum_size, "statefulset", "$1", "pod", "(.+)-[0-9]+")
          )
          != on (namespace, statefulset) group_left
          max by (namespace, statefulset) (kube_statefulset_replicas)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ensemble {{ $labels.job }} has another number of members than its StatefulSet has replicas
          description: >-
            Voters: {{ $value }}, which is not the number of replicas of {{ $labels.statefulset }}.
            A member without a pod counts for the majority, and a pod that is no member adds no safety.
          runbook_url: docs/troubleshooting.md#members-not-wanted

  - name: zookeeper-server
    rules:
      # The second operand recognizes the jobs that scrape ZooKeeper by what they scraped in the last day.
      - alert: ZooKeeperServerDown
        expr: |
          up == 0
          and on (namespace, job) (last_over_time(looking_count[1d]) or last_over_time(looking_count_total[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} is down"
          description: >-
            Prometheus gets no metrics from {{ $labels.instance }} (up is {{ $value }}).
            The server is stopped, hangs, or cannot be reached.
          runbook_url: docs/troubleshooting.md#server-down

      - alert: ZooKeeperServerNotServing
        expr: |
          (looking_count or looking_count_total) > 0
          unless on (namespace, job, instance) quorum_size
          and on (namespace, job) quorum_size
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} runs but is not a member of the quorum"
          description: >-
            Other servers of {{ $labels.job }} serve clients, and this one does not.
            Elections since it started: {{ $value }}.
          runbook_url: docs/troubleshooting.md#server-not-serving

      # At globalOutstandingLimit (1000 by default) the server stops reading from its clients.
      - alert: ZooKeeperOutstandingRequests
        expr: outstanding_requests > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requests queue up on {{ or $labels.pod $labels.instance }}
          description: >-
            Requests without an answer: {{ $value }}.
            The disks, the network or the CPU are too slow for what the clients ask.
          runbook_url: docs/troubleshooting.md#outstanding-requests

      # 99th percentile of the writes of this server's clients; ZooKeeper's avg_latency is since the start of the process.
      - alert: ZooKeeperSlowWrites
        expr: updatelatency{quantile="0.99"} > 500
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Writes through {{ or $labels.pod $labels.instance }} are slow
          description: 1 of 100 writes takes {{ $value }} ms or more.
          runbook_url: docs/troubleshooting.md#slow-writes

      - alert: ZooKeeperSlowFsync
        expr: rate(fsynctime_sum[5m]) / rate(fsynctime_count[5m]) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ or $labels.pod $labels.instance }} is slow
          description: >-
            A sync of the transaction log takes {{ printf "%.0f" $value }} ms on average.
            Every write waits for it on a majority of the servers.
          runbook_url: docs/troubleshooting.md#slow-fsync

      # ZooKeeper does not export initLimit. The threshold is half of the default, 10 ticks of 2 s.
      - alert: ZooKeeperSlowSnapshots
        expr: increase(snapshottime_sum[6h]) / increase(snapshottime_count[6h]) / 1000 > 10
        labels:
          severity: warning
        annotations:
          summary: Snapshots on {{ or $labels.pod $labels.instance }} are slow
          description: >-
            A snapshot takes {{ printf "%.0f" $value }} s on average.
            If that exceeds initLimit, a new leader cannot form a quorum.
          runbook_url: docs/troubleshooting.md#slow-snapshots

      # The process usually ends soon after such an error, so a single scrape that has it is kept for a quarter of an hour.
      - alert: ZooKeeperUnrecoverableError
        expr: |
          (max_over_time(unrecoverable_error_count[15m]) or max_over_time(unrecoverable_error_count_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} had an unrecoverable error"
          description: >-
            Critical threads that ended with an error: {{ $value }}.
            A frequent reason is a transaction log that cannot be written.
          runbook_url: docs/troubleshooting.md#unrecoverable-error

      - alert: ZooKeeperDigestMismatch
        expr: (digest_mismatches_count or digest_mismatches_count_total) > 0
        labels:
          severity: critical
        annotations:
          summary: The data of {{ or $labels.pod $labels.instance }} differs from the leader's
          description: >-
            Transactions after which its tree had another digest than the leader's: {{ printf "%.0f" $value }}.
            Its clients and those of the leader read different data.
          runbook_url: docs/troubleshooting.md#digest-mismatch

      # Both maxClientCnxns (each address) and maxCnxns (the server) count; the limits themselves are not exported.
      - alert: ZooKeeperConnectionsRejected
        expr: (increase(connection_rejected[5m]) or increase(connection_rejected_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} rejects connections"
          description: >-
            Connections rejected in the last 5 minutes: {{ printf "%.0f" $value }}.
            A limit of connections is reached.
          runbook_url: docs/troubleshooting.md#connections-rejected

      # Each connection is an open file.
      - alert: ZooKeeperFilesNearLimit
        expr: |
          process_open_fds / process_max_fds > 0.8
          and on (namespace, job, instance) (looking_count or looking_count_total)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has nearly as many open files as it may have"
          description: >-
            {{ $value | humanizePercentage }} of its open files are used.
            At the limit it accepts no connection and cannot write snapshots.
          runbook_url: docs/troubleshooting.md#files-near-limit

      # What a collection leaves counts. G1 starts collecting the old generation long before 80 %; the serial and the
      # parallel collector wait until it is full, so there a full collection must have run.
      - alert: ZooKeeperHeapFull
        expr: |
          (
            (
              min_over_time(jvm_memory_pool_bytes_used{pool="G1 Old Gen"}[15m])
              or min_over_time(jvm_memory_pool_used_bytes{pool="G1 Old Gen"}[15m])
            )
            / (jvm_memory_pool_bytes_max or jvm_memory_pool_max_bytes) > 0.8
            or
            (
              min_over_time(jvm_memory_pool_bytes_used{pool=~"Tenured Gen|PS Old Gen"}[15m])
              or min_over_time(jvm_memory_pool_used_bytes{pool=~"Tenured Gen|PS Old Gen"}[15m])
            )
            / (jvm_memory_pool_bytes_max or jvm_memory_pool_max_bytes) > 0.8
            and on (namespace, job, instance)
            increase(jvm_gc_collection_seconds_count{gc=~"MarkSweepCompact|PS MarkSweep"}[15m]) > 0
          )
          and on (namespace, job, instance) (looking_count or looking_count_total)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The heap of {{ or $labels.pod $labels.instance }} is full
          description: >-
            Garbage collections leave {{ $value | humanizePercentage }} of the {{ $labels.pool }} in use.
            Long collections make the server miss its ticks; then it runs out of memory.
          runbook_url: docs/troubleshooting.md#heap-full

  # The kubelet's metrics of the volumes, so on Kubernetes only. The pattern matches the claims of deploy/kubernetes
  # (data-zk-0) and of the chart (datadir-zk-zookeeper-0).
  - name: zookeeper-volume
    rules:
      - alert: ZooKeeperVolumeFillingUp
        expr: |
          kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data(dir|logdir)?-.*(zk|zookeeper).*-[0-9]+"}
          / kubelet_volume_stats_capacity_bytes < 0.4
          and
          predict_linear(kubelet_volume_stats_available_bytes[6h], 4 * 24 * 3600) < 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The volume {{ $labels.persistentvolumeclaim }} will be full within four days
          description: "{{ $value | humanizePercentage }} of it is free, and it fills as it did in the last 6 hours."
          runbook_url: docs/troubleshooting.md#volume-filling-up

      - alert: ZooKeeperVolumeFull
        expr: |
          kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data(dir|logdir)?-.*(zk|zookeeper).*-[0-9]+"}
          / kubelet_volume_stats_capacity_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The volume {{ $labels.persistentvolumeclaim }} is nearly full
          description: >-
            {{ $value | humanizePercentage }} of it is free.
            A server that cannot write its transaction log ends, and ends again after each restart.
          runbook_url: docs/troubleshooting.md#volume-full
