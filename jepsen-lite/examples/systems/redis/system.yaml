# Each server is Redis and a Sentinel. Redis replicates after it has answered, so a primary that is cut off loses writes.
ports: {redis: 6379, sentinel: 26379}
files:
  redis.conf: |
    dir ${data}
    protected-mode no
    appendonly yes
    appendfsync always
    repl-diskless-sync-delay 0
  sentinel.conf: |
    sentinel monitor main ${n1.address} ${n1.port} 2
    sentinel down-after-milliseconds main 1000
    sentinel failover-timeout main 3000
setup: sh -c '[ "$1" = n1 ] || echo "replicaof $2 $3" >> "$4"' sh ${name} ${n1.address} ${n1.port} ${dir}/redis.conf
start:
  redis: redis-server ${dir}/redis.conf --port ${port.redis}
  sentinel: redis-server ${dir}/sentinel.conf --sentinel --port ${port.sentinel} --protected-mode no
ready:
  command: redis-cli -h ${address} -p ${port.sentinel} sentinel master main
  prints: "num-slaves\n2\nnum-other-sentinels\n2"
leader:
  command: redis-cli -h ${address} -p ${port.redis} role
  prints: master
client: python3 client.py ${address} ${port.sentinel}
workload: g-set
consistency: eventual
