{{/* The start of all names. It is short enough for a coordinator's id, which is its pod's name plus a suffix. */}}
{{- define "synod.name" -}}
{{- $name := ternary .Release.Name (printf "%s-synod" .Release.Name) (contains "synod" .Release.Name) -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if or (gt (len $name) 35) (not (regexMatch "^[a-z][a-z0-9-]*$" $name)) -}}
{{- fail (printf "%s can't start the names of pods: set fullnameOverride to at most 35 of a-z, 0-9 and dashes" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* Takes the root context and the component's name, as a list. */}}
{{- define "synod.selector" -}}
app.kubernetes.io/name: synod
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

{{/* Takes the root context and the image's name, as a list. A name that has a tag or a digest is used as it is. */}}
{{- define "synod.image" -}}
{{- $root := first . -}}
{{- $image := last . -}}
{{- if not (contains ":" (base $image)) -}}
{{- $image = printf "%s:%s" $image ($root.Values.image.tag | default $root.Chart.AppVersion) -}}
{{- $image = list (trimSuffix "/" $root.Values.image.registry) $image | compact | join "/" -}}
{{- end -}}
image: {{ $image | quote }}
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

{{- define "synod.unprivilegedPod" -}}
runAsNonRoot: true
runAsUser: 1000
runAsGroup: 1000
fsGroup: 1000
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
