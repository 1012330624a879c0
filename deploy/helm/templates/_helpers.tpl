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
