---
# Source: zk-bootstrap/templates/network-policy.yaml
# Restricts access to the servers, if the network plugin enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  podSelector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
  policyTypes: [Ingress]
  ingress:
    - from: # the servers; only they need the ports of the ensemble
        - podSelector:
            matchLabels:
              app: "zookeeper"
              release: "myzk"
      ports:
        - port: 2181
        - port: 2888
        - port: 3888
    - from: # clients
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              zookeeper-clients: allowed
      ports:
        - port: 2181
    - from: # Prometheus
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 7000
---
# Source: zk-bootstrap/templates/pod-disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  maxUnavailable: 1 # a drain evicts one server at a time, for any number of servers
  selector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
---
# Source: zk-bootstrap/templates/service-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
automountServiceAccountToken: false # the pods say whether they mount it
---
# Source: zk-bootstrap/templates/dashboard.yaml
# The dashboard of deploy/monitoring/dashboard.json.
apiVersion: v1
kind: ConfigMap
metadata:
  name: myzk-zookeeper-dashboard
  namespace: "monitoring"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    grafana_dashboard: "1"
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    grafana_folder: Storage
data:
  zookeeper.json: |-
    {
      "title": "ZooKeeper ensemble",
      "uid": "zookeeper-ensemble",
      "tags": ["zookeeper"],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": { "from": "now-3h", "to": "now" },
      "templating": {
        "list": [
          { "name": "datasource", "label": "Prometheus", "type": "datasource", "query": "prometheus" },
          {
            "name": "namespace",
            "label": "Namespace",
            "type": "query",
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "query": {
              "query": "label_values({__name__=~\"looking_count(_total)?\"}, namespace)",
              "refId": "namespace"
            },
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "allValue": ".*",
            "current": { "text": "All", "value": "$__all" }
          },
          {
            "name": "job",
            "label": "Ensemble",
            "type": "query",
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "query": {
              "query": "label_values({__name__=~\"looking_count(_total)?\", namespace=~\"$namespace\"}, job)",
              "refId": "job"
            },
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Ensemble",
          "collapsed": false,
          "gridPos": { "x": 0, "y": 0, "w": 24, "h": 1 },
          "panels": []
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Leader",
          "description": "The server that leads. No data: no leader, and no client is served.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 1, "w": 8, "h": 4 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "leader_uptime{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}",
              "instant": true
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short" }, "overrides": [] },
          "options": { "textMode": "name" }
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Voters",
          "description": "The configured number of voters. It does not change when a server fails.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 1, "w": 4, "h": 4 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "max(quorum_size{namespace=~\"$namespace\", job=\"$job\"})",
              "legendFormat": "voters",
              "instant": true
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short" }, "overrides": [] },
          "options": {}
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Voters in sync",
          "description": "The leader and the followers that are in sync with it.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 12, "y": 1, "w": 4, "h": 4 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "max(synced_followers{namespace=~\"$namespace\", job=\"$job\"}) + 1",
              "legendFormat": "in sync",
              "instant": true
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short" }, "overrides": [] },
          "options": {}
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Failures left",
          "description": "How many of the voters in sync may fail before no client is served.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 1, "w": 4, "h": 4 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "max(synced_followers{namespace=~\"$namespace\", job=\"$job\"}) - floor(max(quorum_size{namespace=~\"$namespace\", job=\"$job\"}) / 2)",
              "legendFormat": "left",
              "instant": true
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short" }, "overrides": [] },
          "options": {}
        },
        {
          "id": 6,
          "type": "stat",
          "title": "Servers scraped",
          "description": "Servers that Prometheus gets metrics from.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 20, "y": 1, "w": 4, "h": 4 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "sum(up{namespace=~\"$namespace\", job=\"$job\"})",
              "legendFormat": "scraped",
              "instant": true
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short" }, "overrides": [] },
          "options": {}
        },
        {
          "id": 7,
          "type": "state-timeline",
          "title": "Roles",
          "description": "What each server is over time. A server that is not scraped has a gap.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 5, "w": 24, "h": 6 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "leader_uptime{namespace=~\"$namespace\", job=\"$job\"} * 0 + 2 or znode_count{namespace=~\"$namespace\", job=\"$job\"} * 0 + 1 or looking_count{namespace=~\"$namespace\", job=\"$job\"} * 0 or looking_count_total{namespace=~\"$namespace\", job=\"$job\"} * 0",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "mappings": [
                {
                  "type": "value",
                  "options": {
                    "0": { "text": "no quorum", "color": "red" },
                    "1": { "text": "serves", "color": "green" },
                    "2": { "text": "leader", "color": "blue" }
                  }
                }
              ]
            },
            "overrides": []
          },
          "options": {}
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Elections",
          "description": "Elections that each server took part in.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 11, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "increase(looking_count{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval]) or increase(looking_count_total{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Time without a leader",
          "description": "Time that each server spent in elections.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 11, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "increase(election_time_sum{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ms", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 10,
          "type": "row",
          "title": "Requests",
          "collapsed": false,
          "gridPos": { "x": 0, "y": 19, "w": 24, "h": 1 },
          "panels": []
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Write latency, 99th percentile",
          "description": "Of the writes of the clients of each server. No line: nobody writes through it.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 20, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "updatelatency{namespace=~\"$namespace\", job=\"$job\", quantile=\"0.99\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ms", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Read latency, 99th percentile",
          "description": "Of the reads of the clients of each server.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 20, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "readlatency{namespace=~\"$namespace\", job=\"$job\", quantile=\"0.99\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ms", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Outstanding requests",
          "description": "Requests without an answer yet. At 1000 (globalOutstandingLimit) the server stops reading.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 20, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "outstanding_requests{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Packets received",
          "description": "Requests and pings of clients.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 28, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "rate(packets_received{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "reqps", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Writes of the ensemble",
          "description": "Proposals of the leader.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 28, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "rate(proposal_count{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval]) or rate(proposal_count_total{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ops", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 16,
          "type": "row",
          "title": "Disk",
          "collapsed": false,
          "gridPos": { "x": 0, "y": 36, "w": 24, "h": 1 },
          "panels": []
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Sync of the transaction log, mean",
          "description": "Every write waits for it on a majority of the servers.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 37, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "rate(fsynctime_sum{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval]) / rate(fsynctime_count{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ms", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Syncs of the transaction log",
          "description": "One sync covers all writes that have come in meanwhile.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 37, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "rate(fsynctime_count{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "ops", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Free space of the volumes",
          "description": "The kubelet's metrics; on Kubernetes only.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 37, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "kubelet_volume_stats_available_bytes{namespace=~\"$namespace\", persistentvolumeclaim=~\"data(dir)?-.*(zk|zookeeper).*-[0-9]+\"} / kubelet_volume_stats_capacity_bytes{namespace=~\"$namespace\", persistentvolumeclaim=~\"data(dir)?-.*(zk|zookeeper).*-[0-9]+\"}",
              "legendFormat": "{{persistentvolumeclaim}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 20,
          "type": "row",
          "title": "Clients and data",
          "collapsed": false,
          "gridPos": { "x": 0, "y": 45, "w": 24, "h": 1 },
          "panels": []
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "Connections",
          "description": "Open connections of clients, probes included.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 46, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "num_alive_connections{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "Rejected connections",
          "description": "Connections over maxClientCnxns or maxCnxns.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 46, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "increase(connection_rejected{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval]) or increase(connection_rejected_total{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Open files",
          "description": "Of those that the process may have. Each connection is one.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 46, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "process_open_fds{namespace=~\"$namespace\", job=\"$job\"} / process_max_fds{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Sessions",
          "description": "Sessions of the whole ensemble, as each server has them.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 54, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "global_sessions{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 25,
          "type": "timeseries",
          "title": "Watches",
          "description": "Watches of the clients of each server.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 54, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "watch_count{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 26,
          "type": "timeseries",
          "title": "Znodes",
          "description": "All nodes, and the ephemeral ones among them.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 54, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "znode_count{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}} all"
            },
            {
              "refId": "B",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "ephemerals_count{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}} ephemeral"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 27,
          "type": "timeseries",
          "title": "Size of the data",
          "description": "Paths and values of all nodes; the heap must hold them several times.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 62, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "approximate_data_size{namespace=~\"$namespace\", job=\"$job\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "bytes", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 28,
          "type": "row",
          "title": "JVM",
          "collapsed": false,
          "gridPos": { "x": 0, "y": 70, "w": 24, "h": 1 },
          "panels": []
        },
        {
          "id": 29,
          "type": "timeseries",
          "title": "Heap",
          "description": "Used part of the heap, garbage included.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 71, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "jvm_memory_bytes_used{namespace=~\"$namespace\", job=\"$job\", area=\"heap\"} / jvm_memory_bytes_max{namespace=~\"$namespace\", job=\"$job\", area=\"heap\"} or jvm_memory_used_bytes{namespace=~\"$namespace\", job=\"$job\", area=\"heap\"} / jvm_memory_max_bytes{namespace=~\"$namespace\", job=\"$job\", area=\"heap\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 30,
          "type": "timeseries",
          "title": "Old generation",
          "description": "What stays near 100 % after collections is in use: the heap is too small.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 8, "y": 71, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "jvm_memory_pool_bytes_used{namespace=~\"$namespace\", job=\"$job\", pool=~\"G1 Old Gen|Tenured Gen|PS Old Gen\"} / jvm_memory_pool_bytes_max{namespace=~\"$namespace\", job=\"$job\", pool=~\"G1 Old Gen|Tenured Gen|PS Old Gen\"} or jvm_memory_pool_used_bytes{namespace=~\"$namespace\", job=\"$job\", pool=~\"G1 Old Gen|Tenured Gen|PS Old Gen\"} / jvm_memory_pool_max_bytes{namespace=~\"$namespace\", job=\"$job\", pool=~\"G1 Old Gen|Tenured Gen|PS Old Gen\"}",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 31,
          "type": "timeseries",
          "title": "Garbage collection",
          "description": "Share of the time that the collectors take.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 16, "y": 71, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "sum without (gc) (rate(jvm_gc_collection_seconds_sum{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "percentunit", "min": 0 }, "overrides": [] },
          "options": {}
        },
        {
          "id": 32,
          "type": "timeseries",
          "title": "CPU",
          "description": "Cores that each server uses.",
          "datasource": { "type": "prometheus", "uid": "${datasource}" },
          "gridPos": { "x": 0, "y": 79, "w": 8, "h": 8 },
          "targets": [
            {
              "refId": "A",
              "datasource": { "type": "prometheus", "uid": "${datasource}" },
              "expr": "rate(process_cpu_seconds_total{namespace=~\"$namespace\", job=\"$job\"}[$__rate_interval])",
              "legendFormat": "{{pod}} {{instance}}"
            }
          ],
          "fieldConfig": { "defaults": { "unit": "short", "min": 0 }, "overrides": [] },
          "options": {}
        }
      ]
    }
---
# Source: zk-bootstrap/templates/role.yaml
# A pod that ends reads spec.replicas of its StatefulSet, and leaves the ensemble when it is beyond them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: ["myzk-zookeeper"]
    verbs: [get]
---
# Source: zk-bootstrap/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "myzk-zookeeper"
subjects:
  - kind: ServiceAccount
    name: "myzk-zookeeper"
---
# Source: zk-bootstrap/templates/service-headless.yaml
# Gives the servers the names under which they find each other.
apiVersion: v1
kind: Service
metadata:
  name: myzk-zookeeper-headless
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  clusterIP: None
  publishNotReadyAddresses: true # servers must find each other before they are ready
  selector:
    app: "zookeeper"
    release: "myzk"
  ports:
    # Before the first start the servers ask each other for their state on the client port.
    - name: client
      port: 2181
      targetPort: client
    - name: server
      port: 2888
      targetPort: server
    - name: leader-election
      port: 3888
      targetPort: leader-election
    # Here and not in the Service for clients, because this one also lists servers that are not ready.
    - name: metrics
      port: 7000
      targetPort: metrics
---
# Source: zk-bootstrap/templates/service.yaml
# For clients. It routes to ready servers only, which are those that serve.
apiVersion: v1
kind: Service
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  type: ClusterIP
  selector:
    app: "zookeeper"
    release: "myzk"
  ports:
    - name: client
      port: 2181
      targetPort: client
---
# Source: zk-bootstrap/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  serviceName: myzk-zookeeper-headless # gives the pods the names under which the servers find each other
  replicas: 3
  podManagementPolicy: Parallel # no server is ready before a majority runs, so none may wait for another's readiness
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: 0 } # without it a deleted pod returns with the old template during an update
  persistentVolumeClaimRetentionPolicy: # the data outlives the StatefulSet and a scale-down
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
  template:
    metadata:
      labels:
        app: zookeeper
        app.kubernetes.io/instance: myzk
        app.kubernetes.io/name: zookeeper
        release: myzk
    spec:
      enableServiceLinks: false # a Service called zk-client would set ZK_CLIENT_PORT=tcp://...
      serviceAccountName: "myzk-zookeeper"
      automountServiceAccountToken: false # the server has another token, api-access
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # zookeeper
        runAsGroup: 1000
        fsGroup: 1000 # new volumes belong to root
        fsGroupChangePolicy: OnRootMismatch # a start does not change the owner of every file
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app: zookeeper
                release: myzk
            topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: "zookeeper"
              release: "myzk"
      containers:
        - name: zookeeper
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError # kubectl describe shows why a start was refused
          env:
            - { name: ZK_REPLICAS, value: "3" }
            - { name: ZK_MEMBERSHIP, value: auto }
            - { name: ZK_CLIENT_PORT, value: "2181" }
            - { name: ZK_SERVER_PORT, value: "2888" }
            - { name: ZK_ELECTION_PORT, value: "3888" }
            - { name: ZK_METRICS_PORT, value: "7000" }
            - { name: ZK_TICK_TIME, value: "2000" }
            - { name: ZK_SYNC_LIMIT, value: "5" }
            - { name: ZK_MAX_CLIENT_CNXNS, value: "60" }
            - { name: ZK_SNAP_RETAIN_COUNT, value: "3" }
            - { name: ZK_PURGE_INTERVAL, value: "1" }
            - { name: ZK_LOG_LEVEL, value: "INFO" }
            - name: ZK_AUTO_RESYNC
              value: "true"
            - name: ZK_HOLD_ON_VOLUME_ERROR
              value: "true"
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          ports:
            - { name: client, containerPort: 2181 }
            - { name: server, containerPort: 2888 }
            - { name: leader-election, containerPort: 3888 }
            - { name: metrics, containerPort: 7000 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          lifecycle:
            preStop: # a pod beyond spec.replicas leaves the ensemble before it ends; any other one only restarts
              exec: { command: [zk-member, leave] }
          # zk-ok times out after four seconds and prints the reason; a shorter timeout of the kubelet would lose it.
          startupProbe:
            exec: { command: [zk-ok] }
            initialDelaySeconds: 0
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150 # startupSeconds, for a large snapshot
          livenessProbe:
            exec: { command: [zk-ok] } # alive, with or without a quorum: a restart does not bring a quorum back
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6 # a server that has waited for others passed the startup probe before its JVM started
            terminationGracePeriodSeconds: 5 # a frozen server ignores SIGTERM
          readinessProbe:
            exec: { command: [zk-ok, --ready] } # serves clients, which takes a quorum
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - name: "datadir"
              mountPath: "/var/lib/zookeeper"
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: logs, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes: # everything that a server writes apart from its data; a restart does not need it
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
        - { name: conf, emptyDir: { medium: Memory, sizeLimit: 16Mi } } # has the keys and passwords that the server reads
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: "datadir"
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# Source: zk-bootstrap/templates/prometheus-rule.yaml
# The alerts of deploy/monitoring/alerts.yaml; those of volumes are for the claims of this release.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "myzk-zookeeper"
  namespace: "monitoring"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: prometheus
spec:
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#no-leader
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#followers-missing
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#no-spare-server
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#election-churn
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#members-not-wanted
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#server-down
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#server-not-serving
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#outstanding-requests
  
        # 99th percentile of the writes of this server's clients; ZooKeeper's avg_latency is since the start of the process.
        - alert: ZooKeeperSlowWrites
          expr: updatelatency{quantile="0.99"} > 500
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Writes through {{ or $labels.pod $labels.instance }} are slow
            description: 1 of 100 writes takes {{ $value }} ms or more.
            runbook_url: https://docs.example/zookeeper/troubleshooting#slow-writes
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#slow-fsync
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#slow-snapshots
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#unrecoverable-error
  
        - alert: ZooKeeperDigestMismatch
          expr: (digest_mismatches_count or digest_mismatches_count_total) > 0
          labels:
            severity: critical
          annotations:
            summary: The data of {{ or $labels.pod $labels.instance }} differs from the leader's
            description: >-
              Transactions after which its tree had another digest than the leader's: {{ printf "%.0f" $value }}.
              Its clients and those of the leader read different data.
            runbook_url: https://docs.example/zookeeper/troubleshooting#digest-mismatch
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#connections-rejected
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#files-near-limit
  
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
            runbook_url: https://docs.example/zookeeper/troubleshooting#heap-full
  
    # The kubelet's metrics of the volumes, so on Kubernetes only. The pattern matches the claims of deploy/kubernetes
    # (data-zk-0) and of the chart (datadir-zk-zookeeper-0).
    - name: zookeeper-volume
      rules:
        - alert: ZooKeeperVolumeFillingUp
          expr: |
            kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"datadir-myzk-zookeeper-[0-9]+"}
            / kubelet_volume_stats_capacity_bytes < 0.4
            and
            predict_linear(kubelet_volume_stats_available_bytes[6h], 4 * 24 * 3600) < 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: The volume {{ $labels.persistentvolumeclaim }} will be full within four days
            description: "{{ $value | humanizePercentage }} of it is free, and it fills as it did in the last 6 hours."
            runbook_url: https://docs.example/zookeeper/troubleshooting#volume-filling-up
  
        - alert: ZooKeeperVolumeFull
          expr: |
            kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"datadir-myzk-zookeeper-[0-9]+"}
            / kubelet_volume_stats_capacity_bytes < 0.1
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: The volume {{ $labels.persistentvolumeclaim }} is nearly full
            description: >-
              {{ $value | humanizePercentage }} of it is free.
              A server that cannot write its transaction log ends, and ends again after each restart.
            runbook_url: https://docs.example/zookeeper/troubleshooting#volume-full
---
# Source: zk-bootstrap/templates/service-monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: "myzk-zookeeper"
  namespace: "monitoring"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: prometheus
spec:
  namespaceSelector:
    matchNames: ["default"]
  selector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
  endpoints:
    - port: metrics # only the headless Service has this port, so each server is scraped once
      interval: 15s
      scrapeTimeout: 10s
      honorLabels: true
      relabelings:
        - action: labeldrop
          regex: endpoint
      metricRelabelings:
        - action: drop
          regex: jvm_.*
          sourceLabels:
          - __name__
---
# Source: zk-bootstrap/templates/tests/write-and-read.yaml
# helm test: a quorum serves, and a client session through each server reads, creates, sets and deletes.
apiVersion: v1
kind: Pod
metadata:
  name: myzk-zookeeper-test
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: myzk
    sidecar.istio.io/inject: "false"
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  enableServiceLinks: false
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: zk-bootstrap:0.1.0
      imagePullPolicy: IfNotPresent
      command:
        - bash
        - -ec
        - |
          servers=myzk-zookeeper-0.myzk-zookeeper-headless:2181,myzk-zookeeper-1.myzk-zookeeper-headless:2181,myzk-zookeeper-2.myzk-zookeeper-headless:2181
          zk-ok --ready --host $servers --wait 120
          for server in ${servers//,/ }; do zk-ok --host $server --session --write --wait 30; done
      resources:
        requests: { cpu: 50m, memory: 64Mi }
        limits: { memory: 256Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
---
# Source: zk-bootstrap/templates/rollback-check.yaml
# helm rollback renders no templates, so it skips the chart's validation. It runs this hook of the target revision while
# the ConfigMap of the current revision is still in place.
apiVersion: batch/v1
kind: Job
metadata:
  name: myzk-zookeeper-rollback
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: rollback
        app.kubernetes.io/instance: myzk
        sidecar.istio.io/inject: "false"
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          command:
            - bash
            - -c
            - |
              # Rejects a rollback that removes more servers than a static ensemble can lose in one step.
              [[ -n $STATIC_SERVERS ]] || exit 0 # dynamic members leave the ensemble before their pods stop
              removable=0
              [[ $TARGET_MEMBERSHIP != static ]] || removable=1
              ((STATIC_SERVERS - TARGET_SERVERS > removable)) || exit 0
              echo "zk-bootstrap: error: rolling back from $STATIC_SERVERS static servers to $TARGET_SERVERS would lose the quorum; nothing was changed"
              echo "  fix: run helm rollback without a revision to cancel this attempt, upgrade with membership=dynamic, wait for the rollout, then roll back again. If the ensemble never ran with $STATIC_SERVERS servers, add --no-hooks instead"
              exit 1
          env:
            - { name: TARGET_MEMBERSHIP, value: auto }
            - { name: TARGET_SERVERS, value: "3" }
            - name: STATIC_SERVERS
              valueFrom:
                configMapKeyRef: { name: myzk-zookeeper-static-size, key: servers, optional: true }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 64Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
