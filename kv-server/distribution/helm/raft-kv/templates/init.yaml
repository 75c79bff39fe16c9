{{- $name := include "raft-kv.name" . }}
{{- $peerSecret := include "raft-kv.secret" (list . "peer") }}
{{- /* Under helm template, every rendering counts as an installation, and lookup returns not even an empty list. */}}
{{- $jobs := lookup "batch/v1" "Job" .Release.Namespace "" }}
{{- $isNew := or .Values.createCluster (and .Release.IsInstall (not (empty $jobs))) }}
{{- /* An upgrade may be the repair of an installation that has never worked. */}}
{{- range $jobs.items }}
{{- if and (regexMatch (printf "^%s-init-[0-9a-f]{6}$" $name) .metadata.name) (not .status.succeeded) }}{{ $isNew = true }}{{ end }}
{{- end }}
{{- if and $isNew (not .Values.backup.restore) -}}
# Creates the cluster once. The servers never do, so pods that have lost all their volumes wait. A job cannot be changed, so its
# name depends on the values.
apiVersion: batch/v1
kind: Job
metadata: {{- include "raft-kv.metadata" (list . (print "-init-" (list .Values .Chart.Version .Chart.AppVersion | toJson | sha256sum | trunc 6))) | nindent 2 }}
spec:
  template:
    metadata:
      labels: {{- include "raft-kv.release" . | nindent 8 }}
    spec:
      {{- include "raft-kv.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: init
          {{- include "raft-kv.container" . | nindent 10 }}
          command:
            - java
            - "@/kvutl"
            - init
            - {{ include "raft-kv.peerUrl" (list . (print $name "-0")) }}
            - --timeout-seconds=3600
            {{- if $peerSecret }}
            - --peer-cert-file=/tls/peer/tls.crt
            - --peer-key-file=/tls/peer/tls.key
            - --peer-trusted-ca-file=/tls/peer/ca.crt
            {{- end }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
      {{- with $peerSecret }}
          volumeMounts:
            - { name: peer-tls, mountPath: /tls/peer, readOnly: true }
      volumes:
        - { name: peer-tls, secret: { secretName: {{ . }} } }
      {{- end }}
{{- end }}
