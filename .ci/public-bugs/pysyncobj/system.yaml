# Registers on PySyncObj, with a journal and frequent snapshots. Followers pass requests on to the leader.
ports: {http: 8080, raft: 7000}
peers: ${address}:${port.raft}
start: python3 registers.py ${address}:${port.raft} ${data} ${port.http} ${others}
ready: {logs: serving}
leader: python3 http_client.py ${address} ${port} leader
client: python3 http_client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
custom-faults:
  snapshot: python3 http_client.py ${address} ${port} snapshot
