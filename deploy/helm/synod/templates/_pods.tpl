{{/* The namespace of the jobs' pods, unless their template names another. */}}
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

{{/* All namespaces in which the launchers create pods, separated by spaces. */}}
{{- define "synod.podNamespaces" -}}
{{- $namespaces := list (include "synod.podNamespace" .) -}}
{{- range $name, $template := .Values.pods.templates -}}
{{- with $template.namespace -}}
{{- if eq . $.Release.Namespace -}}
{{- fail (printf "pods.templates.%s.namespace must not be Synod's own namespace, because whoever starts pods there controls Synod: install Synod in a namespace of its own" $name) -}}
{{- end -}}
{{- $namespaces = append $namespaces . -}}
{{- end -}}
{{- end -}}
{{- $namespaces | uniq | join " " -}}
{{- end }}

{{/* The launchers' file of pod templates. Each template also gets what other values imply. */}}
{{- define "synod.podTemplates" -}}
{{- $templates := merge (deepCopy (.Values.pods.templates | default dict)) (dict "default" dict) -}}
{{- range $template := $templates -}}
{{- $spec := $template.spec | default dict -}}
{{- /* Every pod pulls the runtime's image. An empty list is kept, so that Kubernetes takes the service account's list. */ -}}
{{- if and $.Values.image.pullSecrets (or $spec.imagePullSecrets (not (hasKey $spec "imagePullSecrets"))) -}}
{{- $_ := set $spec "imagePullSecrets" (concat ($spec.imagePullSecrets | default list) $.Values.image.pullSecrets | uniq) -}}
{{- end -}}
{{- if and $.Values.platformUser (not (hasKey $spec "securityContext")) -}}
{{- $_ := set $spec "securityContext" (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) -}}
{{- end -}}
{{- if $spec -}}
{{- $_ := set $template "spec" $spec -}}
{{- end -}}
{{- end -}}
{{- toPrettyJson $templates -}}
{{- end }}
