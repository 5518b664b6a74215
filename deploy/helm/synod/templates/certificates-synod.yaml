{{- if eq .Values.tls.source "synod" }}
{{- $name := include "synod.name" . }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $issue := dict "root" . "name" (printf "%s-tls-issue" $name) "annotations" $hook }}
{{- $renew := dict "root" . "name" (printf "%s-tls-renew" $name) }}
{{- /* A hook runs before the release's own objects exist, so it needs an account of its own. */}}
{{- include "synod.certificateAccount" $issue }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "synod.certificateMetadata" $issue | nindent 2 }}
spec: {{- include "synod.certificateJob" $issue | nindent 2 }}
---
{{ include "synod.certificateAccount" $renew }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "synod.certificateMetadata" $renew | nindent 2 }}
spec:
  schedule: {{ .Values.tls.synod.renewalSchedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec: {{- include "synod.certificateJob" $renew | nindent 6 }}
{{- end }}
