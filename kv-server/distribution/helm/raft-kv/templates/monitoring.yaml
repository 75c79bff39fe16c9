{{- if .Values.monitoring.prometheusOperator }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "raft-kv.members" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        # The rules select the jobs whose names contain raft-kv, and take each of them for one cluster.
        - { action: replace, targetLabel: job, replacement: raft-kv/{{ include "raft-kv.name" . }} }
        # Unlike its address, the name of a pod survives a restart.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- $rules := .Files.Get "monitoring/rules.yaml" | required "the chart lacks monitoring/rules.yaml" }}
{{- /* Limited to this release, so that the targets of another one cannot hide that this one has none. */}}
{{- $own := printf `job="raft-kv/%s",namespace="%s"` (include "raft-kv.name" .) .Release.Namespace }}
spec: {{- $rules | replace `job=~".*raft-kv.*"` $own | trim | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raft-kv.metadata" (list . "-dashboard") | nindent 2 }}
    grafana_dashboard: "1"
data:
  raft-kv.json: {{ .Files.Get "monitoring/dashboard.json" | required "the chart lacks monitoring/dashboard.json" | quote }}
{{- end }}
