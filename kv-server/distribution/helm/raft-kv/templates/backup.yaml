{{- if .Values.backup.claimName }}
{{- $secret := include "raft-kv.secret" (list . "backup") }}
{{- $hasTls := include "raft-kv.secret" (list . "server") }}
{{- if and $hasTls (not $secret) }}
{{- fail "backups of a cluster with TLS need a client certificate: set tls.backupSecret" }}
{{- end -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "raft-kv.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels: {{- include "raft-kv.release" . | nindent 12 }}
        spec:
          {{- include "raft-kv.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          # Old backups are deleted only after a new one was saved.
          initContainers:
            - name: save
              {{- include "raft-kv.container" . | nindent 14 }}
              command: [java, "@/kvctl", snapshot, save, --all-keyspaces, /backup/$(POD_NAME).backup]
              env:
                {{- include "raft-kv.podName" . | nindent 16 }}
                - name: RAFTKV_ENDPOINTS
                  value: {{ include "raft-kv.clientScheme" . }}://{{ include "raft-kv.clientHost" . }}:2379
                {{- if $hasTls }}
                - { name: RAFTKV_CACERT, value: /tls/backup/ca.crt }
                - { name: RAFTKV_CERT, value: /tls/backup/tls.crt }
                - { name: RAFTKV_KEY, value: /tls/backup/tls.key }
                {{- end }}
                {{- with .Values.backup.userSecret }}
                - name: RAFTKV_USER
                  valueFrom:
                    secretKeyRef: { name: {{ . }}, key: user }
                {{- end }}
              resources:
                requests: { cpu: 100m, memory: 256Mi }
              volumeMounts:
                - { name: backup, mountPath: /backup }
                {{- if $hasTls }}
                - { name: backup-tls, mountPath: /tls/backup, readOnly: true }
                {{- end }}
          containers:
            - name: prune
              {{- include "raft-kv.container" . | nindent 14 }}
              command: [java, "@/kvutl", snapshot, prune, /backup]
              args:
                - --prefix={{ include "raft-kv.name" . }}-backup-
                - --keep={{ int .Values.backup.keep }}
              resources:
                requests: { cpu: 100m, memory: 256Mi }
              volumeMounts:
                - { name: backup, mountPath: /backup }
          volumes:
            - { name: backup, persistentVolumeClaim: { claimName: {{ .Values.backup.claimName }} } }
            {{- if $hasTls }}
            - { name: backup-tls, secret: { secretName: {{ $secret }} } }
            {{- end }}
{{- end }}
