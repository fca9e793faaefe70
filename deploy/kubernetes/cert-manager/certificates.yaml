# Has cert-manager 1.8 or later issue and renew the two Secrets for components/tls, each from a separate CA:
#
#   kubectl apply --namespace zookeeper --filename certificates.yaml
#
# The dnsNames cover the StatefulSets zk (the manifests) and zk-zookeeper (the Helm release zk), in the namespace zookeeper
# and the cluster domain cluster.local.
# For each client, create a Certificate with the issuer zk-clients and only the usage "client auth".
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: zk-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-clients-ca
spec:
  isCA: true
  commonName: CA of the clients of zk
  secretName: zk-clients-ca
  duration: 87600h # ten years; the servers trust an old and a new CA at the same time (docs/tls.md)
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { name: zk-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: zk-clients
spec:
  ca: { secretName: zk-clients-ca }
---
# Any certificate from this CA can join the ensemble. Do not use it to issue other certificates.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-quorum-ca
spec:
  isCA: true
  commonName: CA of the servers of zk
  secretName: zk-quorum-ca
  duration: 87600h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { name: zk-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: zk-quorum
spec:
  ca: { secretName: zk-quorum-ca }
---
# The certificate that the servers present to clients.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-tls
spec:
  secretName: zk-tls
  commonName: zk
  dnsNames:
    - zk
    - zk.zookeeper
    - zk.zookeeper.svc
    - zk.zookeeper.svc.cluster.local
    - "*.zk-headless.zookeeper.svc.cluster.local"
    - "*.zk-headless.zookeeper.svc"
    - "*.zk-headless.zookeeper"
    - "*.zk-headless" # Node.js and OpenSSL ignore such a short wildcard, so their clients must add the namespace
    - zk-zookeeper
    - zk-zookeeper.zookeeper
    - zk-zookeeper.zookeeper.svc
    - zk-zookeeper.zookeeper.svc.cluster.local
    - "*.zk-zookeeper-headless.zookeeper.svc.cluster.local"
    - "*.zk-zookeeper-headless.zookeeper.svc"
    - "*.zk-zookeeper-headless.zookeeper"
    - "*.zk-zookeeper-headless"
    # The chart's podServices. A wildcard would cover every Service in the namespace.
    - zk-zookeeper-0-client.zookeeper
    - zk-zookeeper-1-client.zookeeper
    - zk-zookeeper-2-client.zookeeper
    - zk-zookeeper-3-client.zookeeper
    - zk-zookeeper-4-client.zookeeper
    - localhost # for zkCli.sh in the pod
  ipAddresses: [127.0.0.1]
  usages: [digital signature, key encipherment, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: zk-clients }
---
# The certificate that the servers present to each other. It must match the host names in the server.N lines.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-quorum-tls
spec:
  secretName: zk-quorum-tls
  commonName: zk-quorum
  dnsNames:
    - "*.zk-headless.zookeeper.svc.cluster.local"
    - "*.zk-headless.zookeeper.svc"
    - "*.zk-headless"
    - "*.zk-zookeeper-headless.zookeeper.svc.cluster.local"
    - "*.zk-zookeeper-headless.zookeeper.svc"
    - "*.zk-zookeeper-headless"
  usages: [digital signature, key encipherment, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: zk-quorum }
---
# An example client certificate.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-client-app
spec:
  secretName: zk-client-app
  commonName: app
  usages: [digital signature, key encipherment, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  issuerRef: { name: zk-clients }
