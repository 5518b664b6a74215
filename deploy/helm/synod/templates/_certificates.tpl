{{/* An account that may read and write the certificates' Secrets. Takes a dict of root, name and annotations. */}}
{{- define "synod.certificateAccount" -}}
{{- $prefix := include "synod.name" .root -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "synod.certificateMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "synod.certificateMetadata" . | nindent 2 }}
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, patch]
    resourceNames:
      {{- range list "ca" "coordinator-tls" "agent-tls" "client-tls" }}
      - {{ $prefix }}-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "synod.certificateMetadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .name }}
subjects:
  - kind: ServiceAccount
    name: {{ .name }}
    namespace: {{ .root.Release.Namespace | quote }}
{{- end }}

{{/* Takes a dict of root, name and annotations. */}}
{{- define "synod.certificateMetadata" -}}
name: {{ .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{- include "synod.labels" (list .root "certificates") | nindent 2 }}
{{- with .annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The spec of a Job that issues the certificates. Takes a dict of root, and the name of its account. */}}
{{- define "synod.certificateJob" -}}
{{- $values := .root.Values.tls -}}
backoffLimit: 3
activeDeadlineSeconds: 600
template:
  metadata:
    labels: {{- include "synod.selector" (list .root "certificates") | nindent 6 }}
  spec:
    {{- include "synod.podSettings" (list .root $values.synod) | nindent 4 }}
    serviceAccountName: {{ .name }}
    restartPolicy: Never
    securityContext: {{- include "synod.unprivilegedPod" . | nindent 6 }}
    containers:
      - name: certificates
        {{- include "synod.image" (list .root $values.synod.image) | nindent 8 }}
        args:
          - tls
          - kubernetes
          - --prefix={{ include "synod.name" .root }}
          - --host={{ include "synod.hosts" .root }}
          - --ttl={{ $values.validDays }}d
        resources:
          requests: { cpu: 50m, memory: 128Mi }
          limits: { cpu: '1', memory: 256Mi }
        securityContext: {{- include "synod.unprivilegedContainer" . | nindent 10 }}
        terminationMessagePolicy: FallbackToLogsOnError
{{- end }}
