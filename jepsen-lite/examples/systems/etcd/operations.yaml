# etcd under power loss, an upgrade and changes of members. OLD_ETCD and NEW_ETCD are two programs, and NO_FSYNC is true or false.
ports: {client: 2379, peer: 2380}
peers: ${name}=http://${address}:${port.peer}
env:
  ETCD_NAME: ${name}
  ETCD_DATA_DIR: ${data}
  ETCD_INITIAL_CLUSTER: ${peers}
  ETCD_LISTEN_CLIENT_URLS: http://${address}:${port}
  ETCD_ADVERTISE_CLIENT_URLS: http://${address}:${port}
  ETCD_LISTEN_PEER_URLS: http://${address}:${port.peer}
  ETCD_INITIAL_ADVERTISE_PEER_URLS: http://${address}:${port.peer}
  ETCD_UNSAFE_NO_FSYNC: ${env.NO_FSYNC}
  ETCDCTL_ENDPOINTS: n1:2379,n2:2379,n3:2379
first-start: ${env.OLD_ETCD} --initial-cluster-state new
start: ${env.OLD_ETCD} --initial-cluster-state existing
upgrade: ${env.NEW_ETCD} --initial-cluster-state existing
ready: {logs: ready to serve client requests}
leader: python3 client.py ${address} ${port} leader
client: python3 client.py ${address} ${port}
workload: lin-kv
writes-resume-within: 10s
faults: [power-loss, power-loss-all, rolling-upgrade, graceful-stop, replace-member]
custom-faults:
  replace-member:   # both commands are repeated until they succeed, so each first looks whether its work is done
    begin: >
      sh -ec 'all=$(etcdctl member list); for id in $(echo "$all" | grep -F "$0:" | cut -d, -f1); do
      etcdctl member remove $id; done' ${address}
    server: wipe
    end: >
      sh -c 'etcdctl member list | grep -F "$1" || etcdctl member add "$0" --peer-urls "$1"'
      ${name} http://${address}:${port.peer}
