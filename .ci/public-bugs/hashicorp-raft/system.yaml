# The example's service on hashicorp/raft, which takes snapshots often, with an operator's commands.
ports: {http: 8080, raft: 7000}
peers: ${name}=${address}:${port.raft}
start: ./registers ${name} ${data} ${port.http} ${peers}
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
      sh -c 'for server in n1 n2 n3; do python3 http_client.py $server $0 "transfer $1" && exit; done; exit 1' ${port} ${name}
    at: follower
