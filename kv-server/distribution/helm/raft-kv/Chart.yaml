apiVersion: v2
name: raft-kv
description: A replicated key-value server with the API of etcd v3
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
