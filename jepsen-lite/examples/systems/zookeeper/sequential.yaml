# ZooKeeper from Debian. Plain reads may be stale, but all sessions must see one order of the writes.
ports: {client: 2181, quorum: 2888, election: 3888}
peers: server.${number}=${address}:${port.quorum}:${port.election}
files:
  zoo.cfg: |
    dataDir=${dir}
    clientPort=${port}
    tickTime=500
    initLimit=10
    syncLimit=4
    admin.enableServer=false
    ${peers}
  myid: ${number}
start: >
  java -XX:TieredStopAtLevel=1
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
  org.apache.zookeeper.server.quorum.QuorumPeerMain ${dir}/zoo.cfg
ready: {command: 'python3 client.py ${address} ${port} status', prints: 'Mode: '}
leader: {command: 'python3 client.py ${address} ${port} status', prints: 'Mode: leader'}
client: python3 client.py ${address} ${port} plain-reads
workload: lin-kv
consistency: sequential
