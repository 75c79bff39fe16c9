{{- $name := include "raft-kv.name" . }}
{{- $serverSecret := include "raft-kv.secret" (list . "server") }}
{{- $peerSecret := include "raft-kv.secret" (list . "peer") }}
{{- $ownUrl := include "raft-kv.peerUrl" (list . "$(POD_NAME)") }}
{{- $replicas := int .Values.replicas }}
{{- if and .Values.backup.restore (or (ne $replicas 1) (not .Values.backup.claimName)) }}
{{- fail "backup.restore needs backup.claimName and replicas=1; grow the cluster afterwards" }}
{{- end -}}
# The list is not part of the pods' template, so a new size does not restart the members.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "raft-kv.metadata" (list . "-members") | nindent 2 }}
data:
  members: "{{ range $i := until ($replicas | default 3) }}{{ if $i }},{{ end }}{{ $name }}-{{ $i }}={{ include "raft-kv.peerUrl" (list $ (printf "%s-%d" $name $i)) }}{{ end }}"
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $name }}-peers
  # A member is ready only when a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "raft-kv.members" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "raft-kv.members" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "raft-kv.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 900
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "raft-kv.members" . | nindent 20 }}
        {{- end }}
      {{- with .Values.backup.restore }}
      initContainers:
        - name: restore
          {{- include "raft-kv.container" $ | nindent 10 }}
          command: [java, "@/kvutl", snapshot, restore]
          args:
            - {{ print "/backup/" . | quote }}
            {{- if contains ".incomplete" . }}
            - --allow-missing-keyspaces
            {{- end }}
            - --data-dir=/data/raft-kv
            - --name={{ $name }}-0
            - --initial-advertise-peer-urls={{ include "raft-kv.peerUrl" (list $ (print $name "-0")) }}
            - --initial-cluster={{ $name }}-0={{ include "raft-kv.peerUrl" (list $ (print $name "-0")) }}
            - --initial-cluster-token={{ $name }}.{{ $.Release.Namespace }}
          resources: {{- include "raft-kv.resources" $ | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backup, mountPath: /backup, readOnly: true }
      {{- end }}
      containers:
        - name: server
          {{- include "raft-kv.container" . | nindent 10 }}
          command: [java, "@/kv-server"]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/data/raft-kv
            - --listen-client-urls={{ include "raft-kv.clientScheme" . }}://0.0.0.0:2379
            - --advertise-client-urls={{ include "raft-kv.clientScheme" . }}://$(POD_NAME).{{ include "raft-kv.peerDomain" . }}:2379
            - --listen-peer-urls={{ include "raft-kv.peerScheme" . }}://0.0.0.0:2380
            - --initial-advertise-peer-urls={{ $ownUrl }}
            - --listen-metrics-urls=http://0.0.0.0:2381
            {{- /*
              With its own entry, a pod that kubectl scale has added can join. A list of fewer than three must be complete:
              if its pods lost their volumes, they would not find the pods that they do not know.
            */}}
            - --initial-cluster=$(MEMBERS){{ if ge $replicas 3 }},$(POD_NAME)={{ $ownUrl }}{{ end }}
            - --initial-cluster-token={{ $name }}.{{ .Release.Namespace }}
            - --initial-cluster-state=join
            - --rebuild-from-peers=auto
            {{- if $serverSecret }}
            - --cert-file=/tls/server/tls.crt
            - --key-file=/tls/server/tls.key
            - --trusted-ca-file=/tls/server/ca.crt
            - --client-cert-auth
            {{- end }}
            {{- if $peerSecret }}
            - --peer-cert-file=/tls/peer/tls.crt
            - --peer-key-file=/tls/peer/tls.key
            - --peer-trusted-ca-file=/tls/peer/ca.crt
            - --peer-client-cert-auth
            {{- /* Jobs connect with the members' certificate, which does not name their pods. */}}
            - --peer-skip-client-san-verification
            {{- end }}
            {{- range $flag, $value := .Values.flags }}
            {{- if kindIs "slice" $value }}{{ $value = join "," $value }}{{ end }}
            {{- /* Helm would print a large number with an exponent. */}}
            - {{ printf "--%s=%s" $flag (ternary (toJson $value) (toString $value) (kindIs "float64" $value)) | quote }}
            {{- end }}
          env:
            {{- include "raft-kv.podName" . | nindent 12 }}
            - name: MEMBERS
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-members, key: members }
            - name: _JAVA_OPTIONS
              value: -Xmx{{ .Values.heap }}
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
                command: {{- include "raft-kv.shrink" . | nindent 18 }}
          resources: {{- include "raft-kv.resources" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if $serverSecret }}
            - { name: server-tls, mountPath: /tls/server, readOnly: true }
            {{- end }}
            {{- if $peerSecret }}
            - { name: peer-tls, mountPath: /tls/peer, readOnly: true }
            {{- end }}
      {{- if or $serverSecret $peerSecret .Values.backup.restore }}
      volumes:
        {{- with $serverSecret }}
        - { name: server-tls, secret: { secretName: {{ . }} } }
        {{- end }}
        {{- with $peerSecret }}
        - { name: peer-tls, secret: { secretName: {{ . }} } }
        {{- end }}
        {{- if .Values.backup.restore }}
        - { name: backup, persistentVolumeClaim: { claimName: {{ .Values.backup.claimName }} } }
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "raft-kv.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raft-kv.members" . | nindent 6 }}
