# Build the service with: mvn -q package
ports: {http: 8080, raft: 7000}
peers: ${name}=${address}:${port.raft}
start: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp target/classes:target/dependency/* Registers ${name} ${data} ${port.http} ${peers}
ready: {logs: serving}
leader: python3 ../http_client.py ${address} ${port} leader
leader-only: true
client: python3 ../http_client.py ${address} ${port}
workload: lin-kv
consistency: linearizable
