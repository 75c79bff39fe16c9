# One Redis with an append-only file and the default policy for fsync. Clients make each write durable with WAITAOF.
servers: 1
ports: 6379
start: conda/bin/redis-server --dir ${data} --protected-mode no --appendonly yes
version: conda/bin/redis-server --version
ready: {logs: Ready to accept connections}
client: python3 client.py ${address}
timeout: 4s
workload: g-set
custom-faults:
  rewrite: conda/bin/redis-cli -e -h ${address} bgrewriteaof
