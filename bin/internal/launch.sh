# shellcheck shell=sh disable=SC2154  # sourced by the launchers, which set $bin_dir and $command_name
# Runs the bundle for $command_name. Prefers the toolkit's Node, then the checkout's, then the Node on PATH.
root=${bin_dir%/*}
# The bin directory may itself be a symlink.
[ -d "$root/dist" ] || { root=$(readlink -f "$bin_dir") && root=${root%/*}; }
bundle=$root/dist/$command_name.cjs
if ! [ -f "$bundle" ]; then
  printf '%s: error: the bundle %s does not exist\n  fix: npm run setup\n' "$command_name" "$bundle" | "$bin_dir/internal/log-lines"
  exit 69
fi
# Node crashes with a lower open-file limit. At a limit of 21, it crashes before it can print an error.
case $(ulimit -n) in
  [0-9] | [1-5][0-9])
    printf '%s: error: the open file limit is %s, which is too low for Node and the server\n  fix: ulimit -n 1024, or with Docker --ulimit nofile=1024\n' \
      "$command_name" "$(ulimit -n)" | "$bin_dir/internal/log-lines"
    exit 69 ;;
esac
# The image includes a compile cache that speeds up startup. zk-entrypoint does not pass the variable on.
[ "$command_name" = zk-entrypoint ] && [ -d "$root/compile-cache" ] && export NODE_COMPILE_CACHE="$root/compile-cache"
# NODE_OPTIONS, such as an agent that the platform injects, applies to the user's command and not to the toolkit.
[ -n "$NODE_OPTIONS" ] && export COMMAND_NODE_OPTIONS="$NODE_OPTIONS"
unset NODE_OPTIONS
for node in "$root/node/bin/node" "$root/node_modules/.bin/node"; do
  [ -x "$node" ] && exec "$node" "$bundle" "$@"
done
exec node "$bundle" "$@"
