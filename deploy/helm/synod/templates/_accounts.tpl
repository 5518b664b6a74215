{{/* An account that may read and write some Secrets. Takes a dict of root, name, component, secrets and annotations. */}}
{{- define "synod.jobAccount" -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "synod.componentMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "synod.componentMetadata" . | nindent 2 }}
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, patch]
    resourceNames: {{- toYaml .secrets | nindent 6 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "synod.componentMetadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .name }}
subjects:
  - kind: ServiceAccount
    name: {{ .name }}
    namespace: {{ .root.Release.Namespace | quote }}
{{- end }}

{{/* Takes a dict of root, name, component and annotations. */}}
{{- define "synod.componentMetadata" -}}
name: {{ .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{- include "synod.labels" (list .root .component) | nindent 2 }}
{{- with .annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
