# Rejects a rollback that removes more servers than a static ensemble can lose in one step.
[[ -n $STATIC_SERVERS ]] || exit 0 # dynamic members leave the ensemble before their pods stop
removable=0
[[ $TARGET_MEMBERSHIP != static ]] || removable=1
((STATIC_SERVERS - TARGET_SERVERS > removable)) || exit 0
echo "zk-bootstrap: error: rolling back from $STATIC_SERVERS static servers to $TARGET_SERVERS would lose the quorum; nothing was changed"
echo "  fix: run helm rollback without a revision to cancel this attempt, upgrade with membership=dynamic, wait for the rollout, then roll back again. If the ensemble never ran with $STATIC_SERVERS servers, add --no-hooks instead"
exit 1
