# Registers on SOFAJRaft, with frequent snapshots and an operator's commands.
ports: {http: 8080, raft: 7000}
peers: ${address}:${port.raft}
start: >
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.library.path=lib -Duser.home=${dir} -cp classes:lib/*
  JRaftRegisters ${address}:${port.raft} ${data} ${port.http} ${peers}
ready: {logs: serving}
leader: python3 http_client.py ${address} ${port} leader
leader-only: true
client: python3 http_client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
custom-faults:
  snapshot: python3 http_client.py ${address} ${port} snapshot
  transfer:   # only the leader accepts the command, so each server is asked
    begin: >
      sh -c 'for server in n1 n2 n3; do python3 http_client.py $server $0 "transfer $1" && exit; done; exit 1' ${port} ${address}:${port.raft}
    at: follower
