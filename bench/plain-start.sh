#!/usr/bin/env bash
# The baseline for startup: writes the configuration, checks nothing and executes zkServer.sh. It uses the same values
# as zk-entrypoint, so the servers differ only in how they are started. Its heap is fixed at zk-entrypoint's maximum.
data=/var/lib/zookeeper/data log=/var/lib/zookeeper/log conf=/opt/zookeeper/conf
name=${HOSTNAME%-*} ordinal=${HOSTNAME##*-}
mkdir -p $data $log
echo $((ordinal + 1)) >$data/myid
{
  echo "tickTime=2000"
  echo "initLimit=10"
  echo "syncLimit=5"
  echo "clientPort=2181"
  echo "dataDir=$data"
  echo "dataLogDir=$log"
  echo "maxClientCnxns=60"
  echo "minSessionTimeout=4000"
  echo "maxSessionTimeout=40000"
  echo "autopurge.snapRetainCount=3"
  echo "autopurge.purgeInterval=$ZK_PURGE_INTERVAL"
  echo "4lw.commands.whitelist=ruok, srvr, mntr"
  echo "admin.enableServer=false"
  if [[ $ZK_MEMBERSHIP == dynamic ]]; then
    cp "$(sed -n 's/^dynamicConfigFile=//p' $data/membership/zoo.cfg)" $conf
    echo "reconfigEnabled=true"
    echo "standaloneEnabled=false"
    echo dynamicConfigFile="$(echo $conf/zoo.cfg.dynamic.*)"
  elif ((ZK_REPLICAS > 1)); then
    for ((id = 1; id <= ZK_REPLICAS; id++)); do echo "server.$id=$name-$((id - 1)):2888:3888"; done
  fi
} >$conf/zoo.cfg
{
  echo "ZOO_LOG_DIR=/var/log/zookeeper"
  echo "SERVER_JVMFLAGS=\"-Xmx2G -Xms2G $ZK_JVM_FLAGS\""
} >$conf/java.env
exec zkServer.sh start-foreground
