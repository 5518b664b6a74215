{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "synod.name" . }}
{{- $values := .Values.serviceMonitor -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "synod.labels" (list . "coordinator") | nindent 4 }}
    {{- with $values.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "synod.selector" (list . "coordinator") | nindent 6 }}
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ $values.interval }}
      authorization:
        credentials:
          name: {{ required "serviceMonitor.tokenSecret must name a Secret with a reader's token" $values.tokenSecret | quote }}
          key: token
      tlsConfig:
        serverName: {{ $name }}
        ca:
          secret: { name: {{ $name }}-client-tls, key: ca.crt }
{{- if (.Values.pods).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}-launcher
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "synod.labels" (list . "launcher") | nindent 4 }}
    {{- with $values.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "synod.selector" (list . "launcher") | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ $values.interval }}
      # Keeps the label `namespace` of a launcher's metrics, which names the namespace of the jobs' pods.
      honorLabels: true
{{- end }}
{{- end }}
