# Describes real servers for: jepsen-lite run --system system.yaml
# Commands run in this file's directory, without a shell. The manual's page is jepsen-lite/docs/real-servers.md.
servers: 3
ports: {client: 2379, peer: 2380}   # each server has its own ${address}; ${port} is the first port

# How ${peers} writes each server; they are joined by commas.
peers: ${name}=http://${address}:${port.peer}

# Starts one server in the foreground. ${name} is n1, n2 and so on, ${number} is 1, 2, and ${data} is an empty directory.
start: >
  etcd --name ${name} --data-dir ${data} --initial-cluster ${peers}
  --listen-client-urls http://${address}:${port} --advertise-client-urls http://${address}:${port}
  --listen-peer-urls http://${address}:${port.peer} --initial-advertise-peer-urls http://${address}:${port.peer}

# files:                            # written to ${dir} before the first start
#   server.conf: |
#     id = ${number}
# setup: ./prepare.sh ${data}       # for each server, before its first start
# bootstrap: ./join.sh ${peers}     # once, when all servers are ready

# A server is ready when it has logged this text, or when a command succeeds.
ready: {logs: ready to serve client requests}

# Optional: succeeds at the leader, so that faults can aim at it.
leader: python3 client.py ${address} ${port} leader

client: python3 client.py ${address} ${port}
workload: lin-kv                    # or g-set, g-counter, pn-counter, txn-list-append, txn-rw-register, unique-ids
consistency: linearizable
# faults: [partition, kill, pause]  # what a search must try
