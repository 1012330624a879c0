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
