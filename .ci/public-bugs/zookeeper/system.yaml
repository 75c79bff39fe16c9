# ZooKeeper with frequent snapshots. It claims only that writes are linearizable, so a write confirms each read.
ports: {client: 2181, quorum: 2888, election: 3888}
peers: server.${number}=${address}:${port.quorum}:${port.election}
files:
  zoo.cfg: |
    dataDir=${dir}
    clientPort=${port}
    tickTime=500
    initLimit=10
    syncLimit=4
    snapCount=500
    preAllocSize=1024
    admin.enableServer=false
    ${peers}
  myid: ${number}
# With short stack traces, the end of a log that the tester quotes has the cause of a crash.
start: >
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MaxJavaStackTraceDepth=2 -cp lib/*
  org.apache.zookeeper.server.quorum.QuorumPeerMain ${dir}/zoo.cfg
ready: {command: 'python3 client.py ${address} ${port} status', prints: 'Mode: '}
leader: {command: 'python3 client.py ${address} ${port} status', prints: 'Mode: leader'}
client: python3 client.py ${address} ${port} confirmed-reads
workload: lin-kv
consistency: linearizable
