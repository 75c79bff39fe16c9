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

{{/* The resources of a member, with a request for memory that follows the heap. */}}
{{- define "raft-kv.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) }}
{{- $requests := $resources.requests | default dict }}
{{- if not (or $requests.memory ($resources.limits | default dict).memory) }}
{{- $heap := mul (regexFind "[0-9]+" .Values.heap | atoi) (ternary 1024 1 (hasSuffix "g" (lower .Values.heap))) }}
{{- $_ := set $resources "requests" (set $requests "memory" (printf "%dMi" (add (mul 2 $heap) 256))) }}
{{- end }}
{{- toYaml $resources }}
{{- end }}

{{/* The ports in the flag keyspace-urls, separated by spaces. */}}
{{- define "raft-kv.keyspacePorts" -}}
{{- $ports := list }}
{{- range splitList "," (join "," (get (.Values.flags | default dict) "keyspace-urls")) }}
{{- $ports = append $ports (regexFind ":[0-9]+/?$" (trim .) | trimAll ":/") }}
{{- end }}
{{- compact $ports | uniq | join " " }}
{{- end }}
