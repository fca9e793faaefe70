# An example of alerting before the secure client port's certificate expires. ZooKeeper does not export expiry dates,
# so the blackbox exporter opens a TLS connection to each server and reports on the certificate that it presents.
# The alert includes the CA in the exporter's ca_file. Only zk-ok --certificates checks the quorum certificates and the
# servers' own copies of the CAs.
# Copy each of the three parts into the matching configuration. Only the syntax of this file is tested.

# 1. The blackbox exporter's configuration. It needs a client certificate, unless ssl.clientAuth=none is set.
blackbox:
  modules:
    zookeeper_tls:
      prober: tcp
      timeout: 5s
      tcp:
        tls: true
        tls_config:
          ca_file: /etc/zookeeper-tls/ca.crt # the CA that signed the servers' certificates
          cert_file: /etc/zookeeper-tls/tls.crt
          key_file: /etc/zookeeper-tls/tls.key

# 2. The Prometheus scrape configuration. The targets are the secure client ports, and their host names must match the
#    certificates.
prometheus:
  scrape_configs:
    - job_name: zookeeper-tls
      metrics_path: /probe
      scrape_interval: 5m
      params:
        module: [zookeeper_tls]
      static_configs:
        - targets:
            - zk-0.zk-headless.zookeeper.svc.cluster.local:2281
            - zk-1.zk-headless.zookeeper.svc.cluster.local:2281
            - zk-2.zk-headless.zookeeper.svc.cluster.local:2281
      relabel_configs:
        - source_labels: [__address__]
          target_label: __param_target
        - source_labels: [__param_target]
          target_label: instance
        - target_label: __address__
          replacement: blackbox-exporter:9115

# 3. The alerting rules.
rules:
  groups:
    - name: zookeeper-certificates
      rules:
        - alert: ZooKeeperCertificateExpires
          # Unlike probe_ssl_earliest_cert_expiry, this metric includes the trusted CA.
          expr: probe_ssl_last_chain_expiry_timestamp_seconds{job="zookeeper-tls"} - time() < 14 * 24 * 3600
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: The certificate of {{ $labels.instance }} or its CA expires soon
            description: It expires in {{ $value | humanizeDuration }}. After that, clients cannot connect.
            runbook_url: docs/troubleshooting.md#certificate-expires
        - alert: ZooKeeperCertificateNotAccepted
          expr: probe_success{job="zookeeper-tls"} == 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Cannot open a TLS connection to {{ $labels.instance }}
            description: The port is closed, or its certificate is expired, has the wrong name or is from an untrusted CA.
            runbook_url: docs/troubleshooting.md#certificate-expires
