# The number of members. Change it to grow or shrink the cluster; 0 stops the cluster and keeps its members.
replicas: 3

# Only for helm template and Argo CD, which cannot tell an installation from an upgrade: set it until the pods are ready for the
# first time. If it stays set, a change of values creates an empty cluster after all volumes were lost.
createCluster: false

# The image that kv-server/distribution/image makes, in a registry of yours. The default tag is the chart's appVersion.
image:
  repository: raft-kv
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Further flags of the server, without leading dashes. The items of a list are joined with commas. The ports of
# keyspace-urls are added to the services and to the network policy.
flags:
  auto-compaction-retention: 8

# The maximum size of the Java heap. Unless you set a request or a limit for memory, a pod requests twice the heap, because the
# network's buffers may grow as large, and 256 MiB more.
heap: 512m
resources:
  requests:
    cpu: 500m

# The volume of each member. Kubernetes does not allow changes after the installation.
storage:
  size: 20Gi
  className: ""

# Choose before the installation whether members use TLS, because it is part of their URLs. To change it later, restore
# a backup.
tls:
  # Let cert-manager create two authorities, and the secrets NAME-server-tls, NAME-peer-tls, NAME-backup-tls and
  # NAME-root-tls. The issuer NAME-client signs the certificates of further clients.
  certManager: false
  # Or name secrets of your own, each with tls.crt, tls.key and ca.crt. The certificate for members must be valid for
  # *.NAME-peers.NAMESPACE.svc.cluster.local, that of the server also for NAME.NAMESPACE.svc.cluster.local.
  serverSecret: ""
  peerSecret: ""
  # The client certificate for backups. If the cluster requires users, its user needs the role root.
  backupSecret: ""

backup:
  # A PersistentVolumeClaim of yours, which outlives the release. Without one, there are no backups.
  claimName: ""
  schedule: "17 3 * * *"
  keep: 30
  # A secret with the key "user" and the value NAME:PASSWORD, if the cluster requires users and has no client certificates.
  userSecret: ""
  # A file on that volume from which to start a new cluster. Needs replicas=1 and no volumes of former members.
  restore: ""

monitoring:
  # A PodMonitor and a PrometheusRule for the Prometheus Operator.
  prometheusOperator: false
  # A ConfigMap for the sidecar of Grafana.
  dashboard: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}

# Allows only the pods of this release to connect to the peer port.
networkPolicy: true

clusterDomain: cluster.local

# By default, members prefer different nodes.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
