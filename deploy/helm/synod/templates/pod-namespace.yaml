{{- if (.Values.pods).enabled }}
{{- $name := printf "%s-launcher" (include "synod.name" .) }}
{{- $namespace := include "synod.podNamespace" . }}
{{- $labels := include "synod.labels" (list . "launcher") }}
{{- if dig "createNamespace" true .Values.pods }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    # Deleting the namespace would delete the Secrets and volume claims that operators have added for their jobs.
    helm.sh/resource-policy: keep
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $namespace | quote }}
  labels: {{- $labels | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [create, list, watch, delete]
  # Each pod owns its Secret, so Kubernetes deletes both together.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $namespace | quote }}
  labels: {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
