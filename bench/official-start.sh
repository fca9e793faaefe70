#!/usr/bin/env bash
# The baseline for a running ensemble: zkServer.sh with the documented defaults of the official ZooKeeper image.
data=/var/lib/zookeeper/data log=/var/lib/zookeeper/log conf=/opt/zookeeper/conf
mkdir -p $data $log
{
  echo "dataDir=$data"
  echo "dataLogDir=$log"
  echo "tickTime=2000"
  echo "initLimit=5"
  echo "syncLimit=${ZK_SYNC_LIMIT:-2}"
  echo "autopurge.snapRetainCount=3"
  echo "autopurge.purgeInterval=0"
  echo "maxClientCnxns=60"
  echo "standaloneEnabled=true"
  echo "admin.enableServer=true"
  for ((id = 1; id <= ZK_REPLICAS; id++)); do echo "server.$id=zk-$((id - 1)):2888:3888;2181"; done
  echo "4lw.commands.whitelist=srvr"
} >$conf/zoo.cfg
echo $((${HOSTNAME##*-} + 1)) >$data/myid
export ZOO_LOG_DIR=/var/log/zookeeper ZOOCFGDIR=$conf
exec zkServer.sh start-foreground
