#!/bin/sh
# add-aliases.sh COMMAND PATH...: makes a command of the toolkit available at other images' paths.
# An alias is a script, because a user's mount or COPY at its path would follow a link and replace the command itself. It runs
# in bash, because dash drops variables whose names contain a dot or a hyphen.
set -eu
command=/opt/zk-bootstrap/bin/$1
shift
for path; do
  {
    echo '#!/bin/bash'
    # bin/zk-gen-config has this rule too, but cannot see the name of an alias.
    case $path in *zkGenConfig.sh) echo '[ $# -gt 0 ] || set -- --wait' ;; esac
    case $command in
      */dispatch) echo "exec env START_SCRIPT_ALIAS=\"\$0\" $command $path \"\$@\"" ;;
      *) echo "exec $command \"\$@\"" ;;
    esac
  } >"$path"
  chmod 755 "$path"
done
