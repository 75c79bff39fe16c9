# Made from the chart by kubernetes/render. For other values or another namespace, use helm template --no-hooks --set createCluster=true.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: raft-kv
      app.kubernetes.io/instance: "raft-kv"
      app.kubernetes.io/component: member
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 2379
        - port: 2381
    - ports:
        - port: 2380
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raft-kv
              app.kubernetes.io/instance: "raft-kv"
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raft-kv
      app.kubernetes.io/instance: "raft-kv"
      app.kubernetes.io/component: member
---
# A pod that is about to end reads the size of its set, to distinguish a restart from a smaller set.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
---
# The list is not part of the pods' template, so a new size does not restart the members.
apiVersion: v1
kind: ConfigMap
metadata:
  name: raft-kv-members
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
data:
  members: "raft-kv-0=http://raft-kv-0.raft-kv-peers.raft-kv.svc.cluster.local:2380,raft-kv-1=http://raft-kv-1.raft-kv-peers.raft-kv.svc.cluster.local:2380,raft-kv-2=http://raft-kv-2.raft-kv-peers.raft-kv.svc.cluster.local:2380"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [raft-kv]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: raft-kv }
subjects:
  - { kind: ServiceAccount, name: raft-kv, namespace: "raft-kv" }
---
# For clients: the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  selector:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
    app.kubernetes.io/component: member
  ports:
    - { name: client, port: 2379, targetPort: client }
---
# Gives each pod a name. Members must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  name: raft-kv-peers
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
    app.kubernetes.io/component: member
  ports:
    - { name: client, port: 2379, targetPort: client }
    - { name: peer, port: 2380, targetPort: peer }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft-kv
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  replicas: 3
  serviceName: raft-kv-peers
  # A member is ready only when a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: raft-kv
      app.kubernetes.io/instance: "raft-kv"
      app.kubernetes.io/component: member
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raft-kv
        app.kubernetes.io/instance: "raft-kv"
        app.kubernetes.io/component: member
    spec:
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: raft-kv
      terminationGracePeriodSeconds: 900
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: raft-kv
                    app.kubernetes.io/instance: "raft-kv"
                    app.kubernetes.io/component: member
      containers:
        - name: server
          image: "raft-kv:0.1.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [java, "@/kv-server"]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/data/raft-kv
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).raft-kv-peers.raft-kv.svc.cluster.local:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).raft-kv-peers.raft-kv.svc.cluster.local:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --initial-cluster=$(MEMBERS),$(POD_NAME)=http://$(POD_NAME).raft-kv-peers.raft-kv.svc.cluster.local:2380
            - --initial-cluster-token=raft-kv.raft-kv
            - --initial-cluster-state=join
            - --rebuild-from-peers=auto
            - "--auto-compaction-retention=8"
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MEMBERS
              valueFrom:
                configMapKeyRef: { name: raft-kv-members, key: members }
            - name: _JAVA_OPTIONS
              value: -Xmx512m
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 12
            # The pod's own period is for moving replicas away, which a frozen server cannot do.
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Drains and removes the members that the set has given up. A pod that is only being restarted waits until all
            # keyspaces can do without it.
            preStop:
              exec:
                command:
                  - java
                  - "@/kvutl"
                  - statefulset
                  - shrink
                  - raft-kv
                  - --peer-domain=http://raft-kv-peers.raft-kv.svc.cluster.local:2380
          resources:
            requests:
              cpu: 500m
              memory: 1280Mi
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Creates the cluster once. The servers never do, so pods that have lost all their volumes wait. A job cannot be changed, so its
# name depends on the values.
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-kv-init-5b4e51
  namespace: "raft-kv"
  labels:
    app.kubernetes.io/name: raft-kv
    app.kubernetes.io/instance: "raft-kv"
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raft-kv
        app.kubernetes.io/instance: "raft-kv"
    spec:
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: init
          image: "raft-kv:0.1.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command:
            - java
            - "@/kvutl"
            - init
            - http://raft-kv-0.raft-kv-peers.raft-kv.svc.cluster.local:2380
            - --timeout-seconds=3600
          resources:
            requests: { cpu: 100m, memory: 256Mi }
