{{- if .Values.tls.certManager }}
{{- $name := include "raft-kv.name" . }}
{{- $pods := printf "*.%s" (include "raft-kv.peerDomain" .) -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "raft-kv.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- /* With a single authority, every client could pose as a member. */}}
{{- range $authority := list "client" "peer" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "raft-kv.metadata" (list $ (printf "-%s-ca" $authority)) | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $name }} {{ $authority }}
  secretName: {{ $name }}-{{ $authority }}-ca
  duration: 87600h
  # With a new key, members would not trust each other until all certificates are renewed.
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "raft-kv.metadata" (list $ (print "-" $authority)) | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-{{ $authority }}-ca
{{- end }}
{{- range $kind := list "server" "peer" "backup" "root" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "raft-kv.metadata" (list $ (print "-" $kind)) | nindent 2 }}
spec:
  commonName: {{ $kind }}
  secretName: {{ $name }}-{{ $kind }}-tls
  {{- if eq $kind "server" }}
  dnsNames:
    - {{ $name }}
    - {{ $name }}.{{ $.Release.Namespace }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
    - {{ include "raft-kv.clientHost" $ }}
    - {{ $pods | quote }}
    - localhost
  usages: [digital signature, server auth]
  {{- else if eq $kind "peer" }}
  dnsNames: [{{ $pods | quote }}]
  usages: [digital signature, server auth, client auth]
  {{- else }}
  usages: [digital signature, client auth]
  {{- end }}
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  issuerRef: { name: {{ $name }}-{{ eq $kind "peer" | ternary "peer" "client" }} }
{{- end }}
{{- end }}
