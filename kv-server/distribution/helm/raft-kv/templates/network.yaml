{{- $keyspacePorts := include "raft-kv.keyspacePorts" . | splitList " " | compact -}}
# For clients: the members that are ready.
apiVersion: v1
kind: Service
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
spec:
  selector: {{- include "raft-kv.members" . | nindent 4 }}
  ports:
    - { name: client, port: 2379, targetPort: client }
    {{- range $keyspacePorts }}
    - { name: keyspace-{{ . }}, port: {{ . }} }
    {{- end }}
---
# Gives each pod a name. Members must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata: {{- include "raft-kv.metadata" (list . "-peers") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "raft-kv.members" . | nindent 4 }}
  ports:
    - { name: client, port: 2379, targetPort: client }
    {{- range $keyspacePorts }}
    - { name: keyspace-{{ . }}, port: {{ . }} }
    {{- end }}
    - { name: peer, port: 2380, targetPort: peer }
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "raft-kv.members" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 2379
        - port: 2381
        {{- range $keyspacePorts }}
        - port: {{ . }}
        {{- end }}
    - ports:
        - port: 2380
      from:
        - podSelector:
            matchLabels: {{- include "raft-kv.release" . | nindent 14 }}
{{- end }}
