# One Redis with an append-only file. Run it with APPENDFSYNC=always or APPENDFSYNC=everysec.
servers: 1
ports: 6379
start: redis-server --dir ${data} --protected-mode no --appendonly yes --appendfsync ${env.APPENDFSYNC}
ready: {logs: Ready to accept connections}
client: python3 client.py ${address}
workload: g-set
faults: [power-loss, kill, graceful-stop, rewrite]
custom-faults:
  rewrite: redis-cli -e -h ${address} bgrewriteaof
