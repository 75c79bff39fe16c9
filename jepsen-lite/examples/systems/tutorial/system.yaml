ports: 7000
start: python3 server.py ${name} ${data} ${address} ${port} ${n1.address}
ready: {logs: serving}
client: python3 client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
