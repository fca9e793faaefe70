# shellcheck shell=bash  # sourced by zk-entrypoint
# receive-command.sh NODE_PID TIMEOUT_SECONDS
# Reads the command that zk-entrypoint must exec from file descriptor 3 into the array $_zk_command.
#
# Node writes the number of fields and then the fields, each terminated by a NUL byte. The count shows when the command
# is complete without waiting for Node to exit, because Node can deadlock on its own threads (nodejs/node#54918).
_zk_command=() _zk_chunk='' _zk_partial_field='' _zk_timeouts=0
fail_stalled() { # NODE_PID SYMPTOM TIMEOUT_SECONDS
  printf 'zk-entrypoint: error[start-stalled]: the Node startup process (PID %s) %s within %s s\n  fix: %s\n' \
    "$1" "$2" "$3" 'restart the container; if this repeats, check for an overloaded disk or CPU' |
    "${BASH_SOURCE%/*}/log-lines" ending
  exit 70
}
until ((${#_zk_command[@]} > ${_zk_command[0]-0})); do
  # Use a short timeout: if a signal arrives just before a read, its trap runs only after the read returns.
  IFS= read -ru 3 -t 1 -d '' _zk_chunk
  case $? in
    0) _zk_command+=("$_zk_partial_field$_zk_chunk") _zk_partial_field='' ;;
    # End of input: Node reported an error, was killed, or had no command to run. Exit with its exit code.
    1) wait "$1"; exit ;;
    # Timeout. The deadline applies only after Node has sent the count, because it may wait for peers before that.
    *) _zk_partial_field+=$_zk_chunk
       ((!${#_zk_command[@]} || ++_zk_timeouts < $2)) || fail_stalled "$1" 'did not finish writing the server command' "$2" ;;
  esac
done
_zk_command=("${_zk_command[@]:1}")

# The fields before the first empty field change the environment: NAME=VALUE sets a variable, and NAME unsets it.
while [[ ${_zk_command[0]} ]]; do
  if [[ ${_zk_command[0]} == *=* ]]; then export "${_zk_command[0]}"; else unset "${_zk_command[0]}"; fi
  _zk_command=("${_zk_command[@]:1}")
done
_zk_command=("${_zk_command[@]:1}")

# Node's work is done. Kill it and wait until descriptor 3 closes, which shows that it has released the volume lock.
kill -KILL "$1" 2>/dev/null
IFS= read -ru 3 -t "$2" -d '' _zk_chunk
(($? < 128)) || fail_stalled "$1" 'did not exit' "$2"
wait "$1" 2>/dev/null
