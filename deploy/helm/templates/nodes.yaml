{{- $ownLabels := append (include "lockstep.labels" . | fromYaml | keys) "app.kubernetes.io/component" }}
{{- range $name, $_ := .Values.podLabels }}
{{- if has $name $ownLabels }}{{ fail (printf "podLabels must not have %s: the chart sets it" $name) }}{{ end }}
{{- end }}
{{- if hasKey (.Values.podAnnotations | default dict) "checksum/config" }}
{{- fail "podAnnotations must not have checksum/config: the chart sets it" }}
{{- end }}
{{- $voters := include "lockstep.statefulSet" (dict "root" . "isReplica" false) | fromYaml }}
{{- $checksum := dig "spec" "template" dict $voters | toJson | sha256sum }}
{{- include "lockstep.checkUpdate" (dict "root" . "checksum" $checksum) }}
{{- include "lockstep.statefulSet" (dict "root" . "isReplica" false "checksum" $checksum) }}
{{- if gt (int .Values.readReplicas) 0 }}
---
{{ include "lockstep.statefulSet" (dict "root" . "isReplica" true) }}
{{- end }}

{{- /* The voters, or the read replicas. A node's join token decides whether it votes, so both have the same configuration.
docs/decisions/0115-the-chart-has-one-statefulset.md has the reasons. */}}
{{- define "lockstep.statefulSet" -}}
{{- $isReplica := .isReplica -}}
{{- $checksum := .checksum -}}
{{- with .root -}}
{{- $hasSnapshots := and .Values.snapshots.enabled (not $isReplica) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include (ternary "lockstep.replicaName" "lockstep.name" $isReplica) . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  {{- with $checksum }}
  annotations:
    # Tells the next upgrade whether it replaces the pods.
    checksum/pods: {{ quote . }}
  {{- end }}
spec:
  serviceName: {{ include "lockstep.name" . }}-peers
  replicas: {{ ternary .Values.readReplicas .Values.nodes $isReplica }}
  # Nodes start together, because a new one is not ready before it has joined. Updates replace one after the other.
  podManagementPolicy: Parallel
  {{- if $isReplica }}
  selector: {{- include "lockstep.replicas" . | nindent 4 }}
  {{- else }}
  # Kubernetes cannot change this selector. It matches read replicas too, but a StatefulSet only manages the pods that have its name.
  selector:
    matchLabels: {{- include "lockstep.selector" . | nindent 6 }}
  {{- end }}
  template:
    metadata:
      labels: {{- include "lockstep.labels" . | nindent 8 }}
        {{- if $isReplica }}
        app.kubernetes.io/component: read-replica
        {{- end }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        # A changed configuration restarts the nodes.
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "lockstep.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Leadership goes to another node, the shutdown delay passes, and running calls finish.
      terminationGracePeriodSeconds: {{ add 90 (include "lockstep.shutdownDelay" .) }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (and .Values.requireZones (not $isReplica)) }}
          {{- if not $isReplica }}
          {{- with include "lockstep.minDomains" . }}
          minDomains: {{ . }}
          {{- end }}
          {{- end }}
          labelSelector: {{- include (ternary "lockstep.replicas" "lockstep.voters" $isReplica) . | nindent 12 }}
      affinity:
        podAntiAffinity:
          {{- if $isReplica }}
          # A required rule would also keep voters off the machines of read replicas.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "lockstep.selector" . | nindent 20 }}
          {{- else }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {{- include "lockstep.voters" . | nindent 16 }}
          {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      initContainers:
        - name: prepare
          image: {{ include "lockstep.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, /etc/lockstep/prepare.sh]
          env:
            - name: NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # Kubernetes gives pods this label from version 1.35 on. Without it, the zone has the name of the pod.
            - name: ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources: {{- toYaml (.Values.initResources | default .Values.resources) | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/lockstep }
            - { name: data, mountPath: /var/lib/lockstep }
            - { name: seals, mountPath: /seals }
            - { name: run, mountPath: /run/lockstep }
      containers:
        - name: node
          image: {{ include "lockstep.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [server, --config, /run/lockstep/lockstep.toml]
          env:
            # For `lockstep operator`.
            - { name: LOCKSTEP_NODE, value: /var/lib/lockstep/node }
            # An older image ignores the variable, but would reject the flag.
            - { name: LOCKSTEP_SHUTDOWN_DELAY, value: {{ include "lockstep.shutdownDelay" . | quote }} }
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: clients, containerPort: 8443 }
            - { name: peers, containerPort: 8444 }
            - { name: metrics, containerPort: 9464 }
            {{- if .Values.revocation }}
            - { name: revocation, containerPort: 8080 }
            {{- end }}
          # Opening the database after a hard stop replays its log.
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
            failureThreshold: 60
          # Whether the process answers. A node that waits for its peers must not be restarted.
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext: *restricted
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/lockstep }
            - { name: run, mountPath: /run/lockstep, readOnly: true }
            {{- if .Values.tls.secret }}
            - { name: tls, mountPath: /etc/lockstep/tls, readOnly: true }
            {{- end }}
            {{- if .Values.backup.bucket }}
            - { name: backup, mountPath: /etc/lockstep/backup, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
        # Its files would open deleted keys for longer than backups do.
        {{- if and $hasSnapshots (not .Values.backup.bucket) }}
        - name: snapshots
          image: {{ include "lockstep.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, /etc/lockstep/snapshots.sh]
          env:
            - { name: LOCKSTEP_NODE, value: /var/lib/lockstep/node }
          securityContext: *restricted
          resources:
            {{- with .Values.snapshots.resources }}{{ toYaml . | nindent 12 }}{{ else }}
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 128Mi }
            {{- end }}
          volumeMounts:
            - { name: config, mountPath: /etc/lockstep }
            - { name: data, mountPath: /var/lib/lockstep }
            - { name: snapshots, mountPath: /snapshots }
        {{- end }}
      volumes:
        - name: config
          configMap: { name: {{ include "lockstep.name" . }} }
        - name: seals
          secret: { secretName: {{ .Values.sealSecret }}, defaultMode: 0440 }
        - name: run
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
        {{- with .Values.tls.secret }}
        - name: tls
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- if .Values.backup.bucket }}
        - name: backup
          secret: { secretName: {{ .Values.backup.secret }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage.size }} } }
    {{- if $hasSnapshots }}
    - metadata: { name: snapshots }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.snapshots.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.snapshots.size }} } }
    {{- end }}
{{- end }}
{{- end }}
