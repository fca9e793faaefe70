#!/bin/bash
# gate.sh PIPE COMMAND...: executes the command when the pipe is opened for writing. Records the CPU time used until then.
times >"$1.waiting"
read -r _ <"$1"
export BASH_ENV=${0%/*}/hand-over.sh HAND_OVER_FILE=$1.hand-over
exec "${@:2}"
