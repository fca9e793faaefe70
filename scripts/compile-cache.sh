#!/bin/sh
# Makes Node's compile cache for zk-entrypoint in an installed toolkit: compile-cache.sh FOLDER NODE
# Node looks an entry up by the path of the program, its own build and the user id, so the folder must be the final one;
# the cache is for root and for 1000. Any other Node or user compiles as without a cache.
set -eu
root=$1 node=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cache=$root/compile-cache

# Without bin/run-server, a start exits with code 127 just before it would execute the server.
mkdir -p "$work/bin" "$work/lib"
printf '#!/bin/sh\n' >"$work/bin/zkServer.sh"
cp "$work/bin/zkServer.sh" "$work/bin/java"
chmod +x "$work"/bin/*
mv "$root/bin/run-server" "$work"
start() {
  volume=$(mktemp -d -p "$work")
  env PATH="$work/bin:$PATH" ZK_HOME="$work" ZK_VERSION=3.9.4 ZK_HOST_NAME=zk-0 ZK_USER="$(id -u):$(id -g)" \
    ZK_CONF_DIR="$volume/conf" ZK_DATA_DIR="$volume/data" ZK_DATA_LOG_DIR="$volume/log" ZK_LOG_DIR="$volume/logs" \
    "$@" "$root/dist/zk-entrypoint.cjs" >/dev/null 2>&1 || [ $? = 127 ]
}

# Node caches a module as it is when loaded, before V8 has compiled any of its functions. So the cache is enabled only at
# the end of a start, and the bundle is loaded again: V8 then reuses the module with all functions that have run.
cat >"$work/record.cjs" <<'END'
const { enableCompileCache, flushCompileCache } = require('node:module');
const { execve } = process;
process.execve = (...words) => {
  enableCompileCache(process.env.CACHE);
  delete require.cache[process.argv[1]];
  require(process.argv[1]);
  flushCompileCache();
  execve(...words);
};
END
# A dynamic bootstrap runs the most code. It needs loopback ports, so it may fail, which only costs speed.
start CACHE="$cache" ZK_MEMBERSHIP=dynamic ZK_MY_ID=1 ZK_SERVERS=127.0.0.1:22888:23888 ZK_CLIENT_PORT=22181 \
  ZK_CLIENT_PORT_ADDRESS=127.0.0.1 timeout 60 "$node" --require "$work/record.cjs" || echo 'the cache is incomplete' >&2

# The help and the JSON log are separate bundles; without an entry for them, root would add one later.
export NODE_COMPILE_CACHE="$cache"
start ZK_REPLICAS=1 ZK_LOG_FORMAT=json "$node"
mv "$work/run-server" "$root/bin"
"$node" "$root/dist/zk-entrypoint.cjs" --help >/dev/null

cd "$cache"
entries=$(echo ./*-"$(id -u)")
[ "$(find "$entries" -type f | wc -l)" = 3 ]
ln -s "$entries" "${entries%-*}-1000"
chmod -R u=rwX,go=rX "$entries" .
