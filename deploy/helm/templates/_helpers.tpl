{{- define "lockstep.name" -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{- define "lockstep.selector" -}}
app.kubernetes.io/name: lockstep
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- /* A StatefulSet's name has 52 characters at most. */ -}}
{{- define "lockstep.replicaName" -}}
{{- .Release.Name | trunc 44 | trimSuffix "-" -}}-replica
{{- end -}}

{{- /* Voters have no label of their own, because those of an older chart must match during an upgrade. */ -}}
{{- define "lockstep.voters" -}}
matchLabels: {{- include "lockstep.selector" . | nindent 2 }}
matchExpressions:
  - { key: app.kubernetes.io/component, operator: NotIn, values: [read-replica] }
{{- end -}}

{{- define "lockstep.replicas" -}}
matchLabels: {{- include "lockstep.selector" . | nindent 2 }}
  app.kubernetes.io/component: read-replica
{{- end -}}

{{- define "lockstep.labels" -}}
{{ include "lockstep.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end -}}

{{- define "lockstep.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}

{{- /* Empty for the default account of the namespace. */ -}}
{{- define "lockstep.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- if $account.name -}}
{{ $account.name }}
{{- else if $account.create -}}
{{ include "lockstep.name" . }}
{{- end -}}
{{- end -}}

{{- /* `helm upgrade --reuse-values` ignores values.yaml, so a newer value needs its default here too. `default` would replace 0. */ -}}
{{- define "lockstep.shutdownDelay" -}}
{{- ternary 10 .Values.shutdownDelaySeconds (kindIs "invalid" .Values.shutdownDelaySeconds) -}}
{{- end -}}

{{- /*
The voters' `minDomains`, or nothing. Without it, Kubernetes spreads them over the zones that exist, however few.

It would leave a voter pending whose volume shares a zone with another's. So without `minZones`, only an installation that is known to be new
gets it, and later upgrades keep what the StatefulSet has. `.Release.IsInstall` proves nothing: `helm template` and Argo CD always set it.
*/ -}}
{{- define "lockstep.minDomains" -}}
{{- $zones := 1 -}}
{{- if not .Values.requireZones -}}
  {{- /* Kubernetes rejects `minDomains` with ScheduleAnyway. */ -}}
{{- else if .Values.minZones -}}
  {{- $zones = .Values.minZones -}}
{{- else -}}
  {{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "lockstep.name" .) -}}
  {{- range dig "spec" "template" "spec" "topologySpreadConstraints" list $installed -}}
    {{- if eq .topologyKey "topology.kubernetes.io/zone" -}}
      {{- $zones = .minDomains | default 1 -}}
    {{- end -}}
  {{- end -}}
  {{- if and .Release.IsInstall (not $installed) -}}
    {{- $zones = ternary 3 1 (eq (include "lockstep.hasNoVolumes" .) "true") -}}
  {{- end -}}
{{- end -}}
{{- if gt (int $zones) 1 }}{{ int $zones }}{{ end -}}
{{- end -}}

{{- /* "true" if Kubernetes says that no voter has a volume yet. Volumes outlast `helm uninstall`. */ -}}
{{- define "lockstep.hasNoVolumes" -}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" -}}
{{- $pattern := printf "^data-%s-[0-9]+$" (include "lockstep.name" . | regexQuoteMeta) -}}
{{- /* Even an empty list has a kind. Without a connection, `lookup` returns nothing at all. */ -}}
{{- $hasNone := hasKey $claims "kind" -}}
{{- range $claims.items -}}
  {{- if regexMatch $pattern .metadata.name }}{{ $hasNone = false }}{{ end -}}
{{- end -}}
{{- $hasNone -}}
{{- end -}}
