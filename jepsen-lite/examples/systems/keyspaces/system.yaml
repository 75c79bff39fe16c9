# This project's server with three keyspaces, and kv-server/bin and kv-client/bin on the PATH.
ports: {client: 2379, peer: 2380}
peers: ${name}=http://${address}:${port.peer}
start: >
  kv-server --name ${name} --data-dir ${data} --initial-cluster ${peers} --snapshot-count 100 --snapshot-catchup-entries 10
  --listen-client-urls http://${address}:${port} --advertise-client-urls http://${address}:${port}
  --listen-peer-urls http://${address}:${port.peer} --initial-advertise-peer-urls http://${address}:${port.peer}
ready: python3 ../etcd/client.py ${address} ${port} ready
bootstrap: sh -ec 'for name in a b; do kvctl --endpoints n1:2379 --command-timeout 30s keyspace add --replicas ${servers} $name; done'
leader: python3 ../etcd/client.py ${address} ${port} leader
client: python3 client.py ${address} ${port}
workload: lin-kv
faults: [power-loss, power-loss-all, partition, slow-link]
fault-interval: 10s
