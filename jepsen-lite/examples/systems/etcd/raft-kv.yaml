# This project's server, with kv-server/bin on the PATH.
ports: {client: 2379, peer: 2380}
peers: ${name}=http://${address}:${port.peer}
start: >
  kv-server --name ${name} --data-dir ${data} --initial-cluster ${peers}
  --listen-client-urls http://${address}:${port} --advertise-client-urls http://${address}:${port}
  --listen-peer-urls http://${address}:${port.peer} --initial-advertise-peer-urls http://${address}:${port.peer}
ready: python3 client.py ${address} ${port} ready
leader: python3 client.py ${address} ${port} leader
client: python3 client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
