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
    securityContext: {{- include "synod.unprivilegedPod" .root | nindent 6 }}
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
