{{/* An alias changes `.Chart.Name`, which is not used here: under new names, coordinators would get empty volumes. */}}
{{- define "synod.application" -}}
{{- .Values.nameOverride | default "synod" -}}
{{- end }}

{{/* The start of all names. It is short enough for a coordinator's id, which is its pod's name plus a suffix. */}}
{{- define "synod.name" -}}
{{- $application := include "synod.application" . -}}
{{- $name := printf "%s-%s" .Release.Name $application -}}
{{- if and (eq $application "synod") (contains "synod" .Release.Name) -}}
{{- $name = .Release.Name -}}
{{- end -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if or (gt (len $name) 35) (not (regexMatch "^[a-z][a-z0-9-]*$" $name)) -}}
{{- fail (printf "%s can't start the names of pods: set fullnameOverride to at most 35 of a-z, 0-9 and dashes" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* Takes the root context and the component's name, as a list. */}}
{{- define "synod.selector" -}}
app.kubernetes.io/name: {{ include "synod.application" (first .) | quote }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes the root context and the component's name, as a list. */}}
{{- define "synod.labels" -}}
{{- $root := first . -}}
{{ include "synod.selector" . }}
app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/*
The images' tag. A number in a values file arrives as a float, whose spelling is lost: 1.10 is 1.1, and 2.0 is 2. So a
float is accepted only if it is whole, too large for a major version, and small enough to be exact.
*/}}
{{- define "synod.imageTag" -}}
{{- $tag := .Values.image.tag -}}
{{- if kindIs "float64" $tag -}}
{{- if or (ne $tag (floor $tag)) (lt $tag 10.0) (ge $tag 1e15) -}}
{{- fail (printf "image.tag was read as the number %v, which may not be what you wrote: put it in quotes, or use --set-string" $tag) -}}
{{- end -}}
{{- int64 $tag -}}
{{- else if or (kindIs "invalid" $tag) (eq (toString $tag) "") -}}
{{- .Chart.AppVersion -}}
{{- else -}}
{{- $tag -}}
{{- end -}}
{{- end }}

{{/* Templates can't see how a number was written, so they can only show what it has become. */}}
{{- define "synod.tagWarning" -}}
{{- if kindIs "float64" .Values.image.tag -}}
image.tag was read as the number {{ include "synod.imageTag" . }}. If you wrote it differently, as in 12.0 or 0123, put it in quotes.
{{- end -}}
{{- end }}

{{/* Takes the root context and the image's name, as a list. A name that has a tag or a digest is used as it is. */}}
{{- define "synod.image" -}}
{{- $root := first . -}}
{{- $image := last . -}}
{{- if not (contains ":" (base $image)) -}}
{{- $image = printf "%s:%s" $image (include "synod.imageTag" $root) -}}
{{- $image = list (trimSuffix "/" $root.Values.image.registry) $image | compact | join "/" -}}
{{- end -}}
image: {{ $image | quote }}
{{- with include "synod.tagWarning" $root }}
# {{ . }}
{{- end }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
{{- end }}

{{/* The DNS domain of the coordinators' pods. */}}
{{- define "synod.coordinatorDomain" -}}
{{ include "synod.name" . }}-coordinator.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS names in the coordinators' certificate, separated by commas. */}}
{{- define "synod.hosts" -}}
{{- $name := include "synod.name" . -}}
{{- $service := printf "%s.%s" $name .Release.Namespace -}}
{{- $pods := printf "*.%s" (include "synod.coordinatorDomain" .) -}}
{{- $hosts := list $pods $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) "localhost" -}}
{{- concat $hosts .Values.tls.extraHosts | join "," -}}
{{- end }}

{{/* The settings that all pods have. Takes the root context and the component's values, as a list. */}}
{{- define "synod.podSettings" -}}
{{- $values := last . -}}
# Links to a Service called synod would be variables that start with SYNOD_, as Synod's options do.
enableServiceLinks: false
{{- with (first .).Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- end }}

{{/* Takes a component's values. */}}
{{- define "synod.serviceAccount" -}}
{{- if .serviceAccountName -}}
serviceAccountName: {{ .serviceAccountName | quote }}
{{- else -}}
automountServiceAccountToken: false
{{- end -}}
{{- end }}

{{/* Takes the root context. */}}
{{- define "synod.unprivilegedPod" -}}
runAsNonRoot: true
{{- if not .Values.platformUser }}
runAsUser: 1000
runAsGroup: 1000
fsGroup: 1000
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "synod.unprivilegedContainer" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{/* The variables of coordinators and agents. `synod` reads them too, under `kubectl exec`. */}}
{{- define "synod.processEnv" -}}
- name: SYNOD_ID
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
# The process must own its data directory, and the root of a volume belongs to root.
- name: SYNOD_DATA
  value: /data/synod
- name: SYNOD_TLS_CERT
  value: /tls/tls.crt
- name: SYNOD_TLS_KEY
  value: /tls/tls.key
- name: SYNOD_TLS_CA
  value: /tls/ca.crt
{{- end }}

{{/* With `helm upgrade --reuse-values`, a release from an earlier chart has no `secretsKey`. */}}
{{- define "synod.secretsKeySource" -}}
{{- (.Values.secretsKey).source | default "synod" -}}
{{- end }}

{{/* The port for callers without a client certificate, or nothing if no value needs that listener. */}}
{{- define "synod.tokenPort" -}}
{{- if or (.Values.sso).enabled (.Values.pods).enabled -}}
7701
{{- end -}}
{{- end }}
