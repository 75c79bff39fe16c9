# etcd with frequent snapshots and its usual maintenance.
ports: {client: 2379, peer: 2380}
peers: ${name}=http://${address}:${port.peer}
env: {GOTRACEBACK: none}   # so the end of a log that the tester quotes has the cause of a panic
start: >
  ./etcd --name ${name} --data-dir ${data} --initial-cluster ${peers} --snapshot-count 100
  --listen-client-urls http://${address}:${port} --advertise-client-urls http://${address}:${port}
  --listen-peer-urls http://${address}:${port.peer} --initial-advertise-peer-urls http://${address}:${port.peer}
version: ./etcd --version
ready: {logs: ready to serve client requests}
leader: python3 client.py ${address} ${port} leader
client: python3 client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
custom-faults:
  compact-history: python3 operations.py compact ${address} ${port}
  defrag: python3 operations.py defragment ${address} ${port}
  move-leader: python3 operations.py lead ${address} ${port}
