{{- $name := include "synod.name" . }}
{{- $members := list }}
{{- $addresses := list }}
{{- range until (int .Values.coordinators.replicas) }}
{{- $pod := printf "%s-coordinator-%d" $name . }}
{{- $address := printf "%s.%s:7401" $pod (include "synod.coordinatorDomain" $) }}
{{- $members = append $members (printf "%s=%s" $pod $address) }}
{{- $addresses = append $addresses $address }}
{{- end -}}
# The lists are kept out of the pod templates, so that a change in the number of coordinators restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "coordinator") | nindent 4 }}
data:
  members: {{ join "," $members | quote }}
  addresses: {{ join "," $addresses | quote }}
  {{- if (.Values.pods).enabled }}
  tokenAddresses: {{ join "," $addresses | replace ":7401" (printf ":%s" (include "synod.tokenPort" .)) | quote }}
  {{- end }}
