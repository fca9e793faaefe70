# Runs three ZooKeeper servers on one machine, for development and tests:
#
#   docker compose -f docker/compose.yaml up --build --wait
#
# Clients connect to 127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183. `down` keeps the data, `down --volumes` deletes it.
# Set these variables in the shell or in docker/.env:
#
#   PORT_PREFIX=1218         publishes 12181, 12182 and 12183
#   PUBLISH_ADDRESS=0.0.0.0  publishes to other machines, too; Docker's rules bypass most firewalls
#   MEMORY_LIMIT=2g          limits each server's memory; the heap is 60% of the limit
#   ZK_MEMBERSHIP=dynamic    lets you add and remove servers without downtime; see docs/scaling.md
#   ZOOKEEPER_VERSION, ZOOKEEPER_IMAGE, NODE_IMAGE, JRE_IMAGE, JDK_IMAGE  are passed to the build; see docs/images.md
#
# For five servers, set ZK_REPLICAS=5 and COMPOSE_PROFILES=five. For metrics, see compose.metrics.yaml.
name: zookeeper

x-server: &server
  image: zk-bootstrap
  environment:
    ZK_REPLICAS: ${ZK_REPLICAS:-3}
    ZK_MEMBERSHIP: ${ZK_MEMBERSHIP:-static}
    # A server with corrupt data sets it aside and resyncs, if a quorum is serving without it.
    ZK_AUTO_RESYNC: ${ZK_AUTO_RESYNC:-true}
  # A container with an invalid configuration also restarts; `docker compose logs` shows the reason.
  restart: unless-stopped
  mem_limit: ${MEMORY_LIMIT:-1g}
  # No swap: a server with a swapped heap misses ticks and leaves the quorum.
  memswap_limit: ${MEMORY_LIMIT:-1g}
  # ZooKeeper exits within a second; the remaining time allows for a slow disk.
  stop_grace_period: 30s
  healthcheck:
    # Check readiness instead of liveness: Compose waits for healthy servers but does not restart unhealthy ones.
    test: [CMD, zk-ok, --ready]
    # `up --wait` takes at least this long, because the first check runs after one interval.
    interval: 5s
    # Longer than zk-ok's four-second timeout, so that zk-ok can print the reason for a failure.
    timeout: 5s
    retries: 3
    # Failures in this period are ignored, because the ensemble bootstraps only after the last server has started.
    start_period: 60s
  logging:
    # Docker does not rotate logs by default, and Podman lacks the driver local.
    driver: json-file
    options: { max-size: 20m, max-file: "5" }

services:
  # The service name and the host name must match: peers resolve the former, and the server ID comes from the latter.
  zk-0:
    <<: *server
    # Builds the image for all servers.
    build:
      context: ..
      # Unset arguments use the Dockerfile's defaults.
      args: [ZOOKEEPER_VERSION, ZOOKEEPER_IMAGE, NODE_IMAGE, JRE_IMAGE, JDK_IMAGE]
    hostname: zk-0
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PORT_PREFIX:-218}1:2181"]
    volumes: ["zk-0:/var/lib/zookeeper"]

  zk-1:
    <<: *server
    hostname: zk-1
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PORT_PREFIX:-218}2:2181"]
    volumes: ["zk-1:/var/lib/zookeeper"]

  zk-2:
    <<: *server
    hostname: zk-2
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PORT_PREFIX:-218}3:2181"]
    volumes: ["zk-2:/var/lib/zookeeper"]

  zk-3:
    <<: *server
    profiles: [five]
    hostname: zk-3
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PORT_PREFIX:-218}4:2181"]
    volumes: ["zk-3:/var/lib/zookeeper"]

  zk-4:
    <<: *server
    profiles: [five]
    hostname: zk-4
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${PORT_PREFIX:-218}5:2181"]
    volumes: ["zk-4:/var/lib/zookeeper"]

volumes:
  zk-0:
  zk-1:
  zk-2:
  zk-3:
  zk-4:
