# shellcheck shell=bash  # sourced by zk-entrypoint
# receive-command.sh PROCESS SECONDS: reads the command that zk-entrypoint becomes from descriptor 3 into $command. Node
# writes the number of the words, then each word, all with a NUL byte after them. So the command is whole when its last
# word is, whatever becomes of Node, which may wait for its own threads for ever (nodejs/node#54918).
command=() part='' word='' turns=0
stalled() {
  printf 'zk-entrypoint: error[start-stalled]: Node, which starts the server as process %s, %s within %s s\n  fix: %s\n' \
    "$1" "$2" "$3" 'restart the container; if this repeats, check for an overloaded disk or CPU' |
    "${BASH_SOURCE%/*}/log-lines" ending
  exit 70
}
until ((${#command[@]} > ${command[0]-0})); do
  # In turns, because the trap of a signal that comes just before a read runs only after it.
  IFS= read -ru 3 -t 1 -d '' part
  case $? in
    0) command+=("$word$part") word='' ;;
    # Node has ended before: refused, killed, or without a command to become.
    1) wait "$1"; exit ;;
    *) word+=$part
       ((!${#command[@]} || ++turns < $2)) || stalled "$1" 'has not written the whole command' "$2" ;;
  esac
done
command=("${command[@]:1}")

# Up to an empty word the variables that differ from those here: NAME=TEXT, or NAME for one that is not set.
while [[ ${command[0]} ]]; do
  if [[ ${command[0]} == *=* ]]; then export "${command[0]}"; else unset "${command[0]}"; fi
  command=("${command[@]:1}")
done
command=("${command[@]:1}")

# Node has nothing left to do. With its end descriptor 3 is closed, and the volume no longer locked by it.
kill -KILL "$1" 2>/dev/null
IFS= read -ru 3 -t "$2" -d '' part
(($? < 128)) || stalled "$1" 'has not ended' "$2"
wait "$1" 2>/dev/null
