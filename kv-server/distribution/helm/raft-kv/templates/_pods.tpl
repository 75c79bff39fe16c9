{{/* The settings of every pod. */}}
{{- define "raft-kv.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end }}

{{/* The settings of every container. */}}
{{- define "raft-kv.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (toString (.Values.image.tag | default .Chart.AppVersion)) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "raft-kv.podName" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
{{- end }}

{{/* The command that removes the members of pods that the set no longer has. */}}
{{- define "raft-kv.shrink" -}}
- java
- "@/kvutl"
- statefulset
- shrink
- {{ include "raft-kv.name" . }}
- --peer-domain={{ include "raft-kv.peerScheme" . }}://{{ include "raft-kv.peerDomain" . }}:2380
{{- if include "raft-kv.secret" (list . "peer") }}
- --peer-tls-dir=/tls/peer
{{- end }}
{{- end }}
