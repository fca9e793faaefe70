# shellcheck shell=bash
# Warns if zkServer.sh starts a server that neither zk-entrypoint nor zk-gen-config has checked, and checks the user's start scripts.
# The images source this file at the end of zkEnv.sh, so the arguments are those of zkServer.sh: an action, and optionally a zoo.cfg.
if [[ ${1-} == start || ${1-} == start-foreground ]]; then
  (
    zoo_cfg=${2:-$ZOOCFG}
    [[ $zoo_cfg == */* ]] || zoo_cfg=$ZOOCFGDIR/$zoo_cfg
    [[ ! -d ${BASH_SOURCE%/opt/zk-bootstrap/*}/usr/share/zk-bootstrap ]] || "${BASH_SOURCE%/*}/start-scripts/check" "$zoo_cfg" || exit
    [[ ${STARTED_BY_ENTRYPOINT-} ]] || grep -qs '^# Written by zk-gen-config' "$zoo_cfg" ||
      printf 'zk-bootstrap: warning[%s]: %s\n  fix: %s\n' server-unprotected \
        'zkServer.sh started without zk-entrypoint, so nothing protects the data if a volume is lost, damaged or full' \
        'replace the line that starts ZooKeeper with: exec zk-entrypoint' | "${BASH_SOURCE%/*}/log-lines"
  ) || (($? != 78)) || exit 78
fi
