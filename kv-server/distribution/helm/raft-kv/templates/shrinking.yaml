{{- $name := include "raft-kv.name" . -}}
# A pod that is about to end reads the size of its set, to distinguish a restart from a smaller set.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ $name }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }
---
# Pods that are down cannot remove their members.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "raft-kv.metadata" (list . "-shrink") | nindent 2 }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  template:
    metadata:
      labels: {{- include "raft-kv.release" . | nindent 8 }}
    spec:
      {{- include "raft-kv.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: shrink
          {{- include "raft-kv.container" . | nindent 10 }}
          command: {{- include "raft-kv.shrink" . | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
      {{- with include "raft-kv.secret" (list . "peer") }}
          volumeMounts:
            - { name: peer-tls, mountPath: /tls/peer, readOnly: true }
      volumes:
        - { name: peer-tls, secret: { secretName: {{ . }} } }
      {{- end }}
