{{/* The namespace of the jobs' pods. */}}
{{- define "synod.podNamespace" -}}
{{- $namespace := .Values.pods.namespace | default (printf "%s-pods" .Release.Namespace) -}}
{{- if eq $namespace .Release.Namespace -}}
{{- fail "pods.namespace must not be Synod's own namespace, because whoever starts pods there controls Synod" -}}
{{- end -}}
{{- if gt (len $namespace) 63 -}}
{{- fail (printf "%s is too long for a namespace: set pods.namespace" $namespace) -}}
{{- end -}}
{{- $namespace -}}
{{- end }}

{{/* The launchers' file of pod templates. Each template gets what other values imply, unless it has its own setting. */}}
{{- define "synod.podTemplates" -}}
{{- $implied := dict -}}
{{- with .Values.image.pullSecrets -}}
{{- $_ := set $implied "imagePullSecrets" . -}}
{{- end -}}
{{- if .Values.platformUser -}}
{{- $_ := set $implied "securityContext" (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) -}}
{{- end -}}
{{- $templates := merge (deepCopy (.Values.pods.templates | default dict)) (dict "default" dict) -}}
{{- range $template := $templates -}}
{{- range $key, $value := $implied -}}
{{- $spec := $template.spec | default dict -}}
{{- if not (hasKey $spec $key) -}}
{{- $_ := set $template "spec" (set $spec $key $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toPrettyJson $templates -}}
{{- end }}
