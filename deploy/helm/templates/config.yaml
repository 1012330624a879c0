{{- if not .Values.sealSecret }}{{ fail "sealSecret is needed: docs/kubernetes.md shows how to make it" }}{{ end }}
{{- if not (or .Values.tls.secret .Values.tls.inClear) }}{{ fail "tls.secret is needed, or tls.inClear where a mesh encrypts" }}{{ end }}
{{- if and .Values.backup.bucket (not (and .Values.backup.url .Values.backup.secret)) }}{{ fail "backup.url and backup.secret are needed for backups" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
data:
  # Every option is explained in deploy/lockstep.toml. @NAME@ and @ZONE@ are those of the pod.
  lockstep.toml: |
    name = "@NAME@"
    zone = "@ZONE@"
    region = {{ .Values.region | quote }}
    data_dir = "/var/lib/lockstep/node"

    [listen]
    clients = "0.0.0.0:8443"
    {{- if not .Values.tls.secret }}
    clients_in_clear = true
    {{- end }}
    peers = "0.0.0.0:8444"
    peers_advertised = "@NAME@.{{ include "lockstep.name" . }}-peers.{{ .Release.Namespace }}.svc:8444"
    metrics = "0.0.0.0:9464"
    {{- if .Values.revocation }}
    revocation = "0.0.0.0:8080"
    {{- end }}
    {{- if .Values.tls.secret }}

    [tls]
    certificate = "/etc/lockstep/tls/tls.crt"
    key = "/etc/lockstep/tls/tls.key"
    {{- end }}

    [[seal]]
    kind = "file"
    path = "/run/lockstep/seal.key"

    [log]
    format = "json"
    {{- with .Values.backup }}
    {{- if .bucket }}

    [[s3_buckets]]
    name = {{ .bucket | quote }}
    url = {{ .url | quote }}
    region = {{ .region | default $.Values.region | quote }}
    credentials = "/etc/lockstep/backup/credentials"

    [backup]
    bucket = {{ .bucket | quote }}
    every_minutes = {{ .everyMinutes }}
    keep_days = {{ .keepDays }}
    {{- end }}
    {{- end }}
  # The value `config`, which is added as it is.
  extra.toml: {{ printf "\n%s\n" .Values.config | toJson }}
  # Fills in the configuration, and copies the seal's key into memory, where only the node's user can read it. Kubernetes may have opened
  # the data directory to `fsGroup`, which the node rejects.
  prepare.sh: |
    set -eu
    umask 077
    zone=${ZONE:-$NAME}
    sed -e "s|@NAME@|$NAME|g" -e "s|@ZONE@|$zone|g" /etc/lockstep/lockstep.toml | cat - /etc/lockstep/extra.toml > /run/lockstep/lockstep.toml
    if [ -d /var/lib/lockstep/node ]; then chmod -R go-rwx /var/lib/lockstep/node; fi
    cat "/seals/$NAME" > /run/lockstep/seal.key
  # Saves the cluster now and then. After a failure, and before the node has joined, it tries again in ten minutes.
  snapshots.sh: |
    set -u
    # The first process of a container ignores SIGTERM without a handler. The shell runs it during `wait`, but not during `sleep`.
    trap 'exit 0' TERM
    pause() { sleep "$1" & wait $!; }
    while :; do
      file=/snapshots/$(date -u +%Y-%m-%dT%H%M).snapshot
      if lockstep operator snapshot save "$file"; then
        find /snapshots -name '*.snapshot' -mtime +{{ .Values.snapshots.keepDays }} -delete
        pause {{ mul .Values.snapshots.everyHours 3600 }}
      else
        pause 600
      fi
    done
