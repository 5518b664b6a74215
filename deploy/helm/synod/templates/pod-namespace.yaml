{{- if (.Values.pods).enabled }}
{{- if dig "createNamespace" true .Values.pods }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ include "synod.podNamespace" . | quote }}
  labels:
    {{- include "synod.labels" (list . "launcher") | nindent 4 }}
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    # Deleting the namespace would delete the Secrets and volume claims that operators have added for their jobs.
    helm.sh/resource-policy: keep
{{- end }}
{{- end }}
