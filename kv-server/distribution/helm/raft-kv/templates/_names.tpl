{{/* Short enough for the names of the jobs that a CronJob creates. */}}
{{- define "raft-kv.name" -}}
{{- if gt (len .Release.Name) 45 }}{{ fail "the name of the release must not be longer than 45 characters" }}{{ end -}}
{{ .Release.Name }}
{{- end }}

{{- define "raft-kv.release" -}}
app.kubernetes.io/name: raft-kv
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "raft-kv.members" -}}
{{ include "raft-kv.release" . }}
app.kubernetes.io/component: member
{{- end }}

{{/* The metadata of an object. Takes the context and the end of the object's name. */}}
{{- define "raft-kv.metadata" -}}
{{- $ := index . 0 -}}
name: {{ include "raft-kv.name" $ }}{{ index . 1 }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "raft-kv.release" $ | nindent 2 }}
{{- end }}

{{/* The name of a secret for TLS, or nothing. Takes the context and "server", "peer" or "backup". */}}
{{- define "raft-kv.secret" -}}
{{- $ := index . 0 }}{{ $kind := index . 1 -}}
{{ get $.Values.tls (print $kind "Secret") | default (ternary (printf "%s-%s-tls" (include "raft-kv.name" $) $kind) "" $.Values.tls.certManager) }}
{{- end }}

{{- define "raft-kv.clientScheme" -}}
http{{ if include "raft-kv.secret" (list . "server") }}s{{ end }}
{{- end }}

{{- define "raft-kv.peerScheme" -}}
http{{ if include "raft-kv.secret" (list . "peer") }}s{{ end }}
{{- end }}

{{- define "raft-kv.clientHost" -}}
{{ include "raft-kv.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "raft-kv.peerDomain" -}}
{{ include "raft-kv.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes the context and the name of a pod. */}}
{{- define "raft-kv.peerUrl" -}}
{{ include "raft-kv.peerScheme" (index . 0) }}://{{ index . 1 }}.{{ include "raft-kv.peerDomain" (index . 0) }}:2380
{{- end }}
