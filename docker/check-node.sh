#!/bin/sh
# Fails unless the toolkit's Node runs in this image. Node 26 needs libatomic, which the Java images lack.
set -eu
node=/opt/zk-bootstrap/node/bin/node
if ldd "$node" | grep -q 'libatomic.*not found'; then
  apt-get update
  apt-get install --yes --no-install-recommends libatomic1
  rm -rf /var/lib/apt/lists/*
fi
"$node" --eval ''
