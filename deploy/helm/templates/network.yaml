# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  selector: {{- include "lockstep.selector" . | nindent 4 }}
  ports:
    - { name: clients, port: 8443, targetPort: clients }
    {{- if .Values.revocation }}
    - { name: revocation, port: 80, targetPort: revocation }
    {{- end }}
---
# For nodes: each has a name, also before it has joined.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockstep.name" . }}-peers
  labels: {{- include "lockstep.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lockstep.selector" . | nindent 4 }}
  ports:
    - { name: peers, port: 8444, targetPort: peers }
    - { name: metrics, port: 9464, targetPort: metrics }
---
# One voter at a time may be moved.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector: {{- include "lockstep.voters" . | nindent 4 }}
{{- if gt (int .Values.readReplicas) 0 }}
---
# Read replicas have their own budget, so that one that is down does not keep a voter from being moved.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "lockstep.replicaName" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector: {{- include "lockstep.replicas" . | nindent 4 }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "lockstep.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: clients }]
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.revocation }}
    - ports: [{ port: revocation }]
    {{- end }}
    - ports: [{ port: peers }]
      from:
        - podSelector:
            matchLabels: {{- include "lockstep.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.metrics }}
    - ports: [{ port: metrics }]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
