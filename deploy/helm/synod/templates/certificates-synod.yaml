{{- if eq .Values.tls.source "synod" }}
{{- $name := include "synod.name" . }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $secrets := list }}
{{- range list "ca" "coordinator-tls" "agent-tls" "client-tls" }}
{{- $secrets = append $secrets (printf "%s-%s" $name .) }}
{{- end }}
{{- $issue := dict "root" . "component" "certificates" "secrets" $secrets "name" (printf "%s-tls-issue" $name) "annotations" $hook }}
{{- $renew := dict "root" . "component" "certificates" "secrets" $secrets "name" (printf "%s-tls-renew" $name) }}
{{- /* A hook runs before the release's own objects exist, so it needs an account of its own. */}}
{{- include "synod.jobAccount" $issue }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "synod.componentMetadata" $issue | nindent 2 }}
spec: {{- include "synod.certificateJob" $issue | nindent 2 }}
---
{{ include "synod.jobAccount" $renew }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "synod.componentMetadata" $renew | nindent 2 }}
spec:
  schedule: {{ .Values.tls.synod.renewalSchedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec: {{- include "synod.certificateJob" $renew | nindent 6 }}
{{- end }}
