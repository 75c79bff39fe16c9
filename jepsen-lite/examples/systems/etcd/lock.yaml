# An application that writes under a lock in etcd. Run it with FENCING=on or FENCING=off.
servers: 3
ports: {client: 2379, peer: 2380}
peers: ${name}=http://${address}:${port.peer}
start: >
  etcd --name ${name} --data-dir ${data} --initial-cluster ${peers}
  --listen-client-urls http://${address}:${port} --advertise-client-urls http://${address}:${port}
  --listen-peer-urls http://${address}:${port.peer} --initial-advertise-peer-urls http://${address}:${port.peer}
ready: {logs: ready to serve client requests}
leader: python3 client.py ${address} ${port} leader
client: python3 lock.py ${address} ${port} ${env.FENCING}
workload: lock
faults: [primaries, pause, kill]
