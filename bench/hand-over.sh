# shellcheck shell=bash  # sourced through BASH_ENV
# Records the CPU time that the entrypoint has used when it executes zkServer.sh.
[[ $0 != *zkServer.sh ]] || times >"$HAND_OVER_FILE"
