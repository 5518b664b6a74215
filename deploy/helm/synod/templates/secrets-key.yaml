{{- /*
A Job creates the key, because a template would render a new key wherever `lookup` finds nothing, as with `helm template`
and Argo CD. The Secret is no part of the release, so no upgrade, rollback or uninstall touches it.
*/}}
{{- if eq (include "synod.secretsKeySource" .) "synod" }}
{{- $secret := printf "%s-secrets-key" (include "synod.name" .) }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $job := dict "root" . "name" $secret "component" "secrets-key" "secrets" (list $secret) "annotations" $hook }}
{{- include "synod.jobAccount" $job }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "synod.componentMetadata" $job | nindent 2 }}
spec:
  backoffLimit: 3
  activeDeadlineSeconds: 600
  template:
    metadata:
      labels: {{- include "synod.selector" (list . "secrets-key") | nindent 8 }}
    spec:
      {{- include "synod.podSettings" (list . .Values.coordinators) | nindent 6 }}
      serviceAccountName: {{ $secret }}
      restartPolicy: Never
      securityContext: {{- include "synod.unprivilegedPod" . | nindent 8 }}
      containers:
        - name: secrets-key
          # Installations with their own certificates may lack the command line's image. This one has the command too.
          {{- include "synod.image" (list . .Values.coordinators.image) | nindent 10 }}
          command: [synod]
          args: [setup, kubernetes-key, {{ $secret }}]
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { cpu: '1', memory: 256Mi }
          securityContext: {{- include "synod.unprivilegedContainer" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
{{- end }}
