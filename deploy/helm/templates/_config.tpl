{{- /* The options that follow from the other values. deploy/lockstep.toml explains each. @NAME@ and @ZONE@ are those of the pod. */ -}}
{{- define "lockstep.ownConfig" -}}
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
{{- end -}}

{{- /* The configuration of a node: the chart's options, merged with the value `config`. */ -}}
{{- define "lockstep.config" -}}
{{- $own := dict "text" (include "lockstep.ownConfig" .) -}}
{{- $config := .Values.config -}}
{{- $canReadToml := semverCompare ">=3.17.0-0" .Capabilities.HelmVersion.Version -}}
{{- if not $config -}}
  {{- $own.text -}}
{{- else if kindIs "string" $config -}}
  {{- $further := dict "text" $config -}}
  {{- if $canReadToml }}{{ include "lockstep.readToml" $further }}{{ end -}}
  {{- if $further.options -}}
    {{- /* Earlier charts put the string after their own last table, [log]. */ -}}
    {{- $options := omit $further.options "filter" "audit" -}}
    {{- include "lockstep.merge" (dict "into" $options "from" (dict "log" (pick $further.options "filter" "audit"))) -}}
    {{- include "lockstep.mergedConfig" (dict "own" $own "options" $options) -}}
  {{- else -}}
    {{- /* A node reads TOML 1.1, and not every Helm does. Earlier charts appended any string, and left its check to the node. */ -}}
    {{- printf "%s\n\n%s" $own.text $config -}}
  {{- end -}}
{{- else if not (kindIs "map" $config) -}}
  {{- fail "config must be a string of TOML, or a map" -}}
{{- else if $canReadToml -}}
  {{- $options := deepCopy $config -}}
  {{- include "lockstep.restoreIntegers" $options -}}
  {{- include "lockstep.mergedConfig" (dict "own" $own "options" $options) -}}
{{- else -}}
  {{- fail "config as a map needs Helm 3.17" -}}
{{- end -}}
{{- end -}}

{{- /* Returns TOML with the options in `own.text` and those in the table `options`. */ -}}
{{- define "lockstep.mergedConfig" -}}
{{- range $name, $_ := pick .options "name" "zone" "region" "data_dir" -}}
  {{- fail (printf "config must not have %s: the chart sets it" $name) -}}
{{- end -}}
{{- include "lockstep.readToml" .own -}}
{{- include "lockstep.merge" (dict "into" .own.options "from" .options) -}}
{{- toToml .own.options -}}
{{- end -}}

{{- /* Adds `options` to a dictionary, if Helm can read its `text`. Without `tpl`, an older Helm would reject the chart for the unknown function. */ -}}
{{- define "lockstep.readToml" -}}
{{- $read := dict -}}
{{- $_ := tpl `{{ $_ := set .read "options" (fromToml .text) }}` (dict "read" $read "text" .text) -}}
{{- if not $read.options.Error }}{{ $_ := set . "options" $read.options }}{{ end -}}
{{- end -}}

{{- /* Changes the table `into`. Tables are merged, and any other option is replaced. Lists grow, so no node loses the seal that opens its data. */ -}}
{{- define "lockstep.merge" -}}
{{- $into := .into -}}
{{- range $name, $value := .from -}}
  {{- $own := get $into $name -}}
  {{- if kindIs "invalid" $value -}}
    {{- /* To Helm, null means that a value is not set. */ -}}
  {{- else if and (kindIs "map" $own) (kindIs "map" $value) -}}
    {{- include "lockstep.merge" (dict "into" $own "from" $value) -}}
  {{- else if kindIs "slice" $own -}}
    {{- $_ := set $into $name (concat $own (ternary $value (list $value) (kindIs "slice" $value))) -}}
  {{- else -}}
    {{- $_ := set $into $name $value -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{- /* Changes a table or a list. Helm reads each number of a values file as a float, and would write 1000.0, which a node rejects. */ -}}
{{- define "lockstep.restoreIntegers" -}}
{{- $parent := . -}}
{{- range $name, $value := . -}}
  {{- if or (kindIs "map" $value) (kindIs "slice" $value) -}}
    {{- include "lockstep.restoreIntegers" $value -}}
  {{- else if and (kindIs "map" $parent) (kindIs "float64" $value) -}}
    {{- if eq $value (floor $value) }}{{ $_ := set $parent $name (int64 $value) }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
