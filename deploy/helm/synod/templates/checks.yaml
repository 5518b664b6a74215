{{- if eq (toString .Values.enabled) "false" }}
{{- fail (printf "enabled=false works only through a parent chart: give its dependency `condition: %s.enabled`" .Chart.Name) }}
{{- end }}

{{- /* Earlier charts ignored their alias. Under new names, the coordinators would found an empty cluster. */}}
{{- if and (ne .Chart.Name "synod") (not .Values.nameOverride) }}
{{- $withoutAlias := dict "Release" .Release "Chart" (dict "Name" "synod") "Values" .Values }}
{{- $name := printf "%s-coordinator" (include "synod.name" $withoutAlias) }}
{{- $labels := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "labels" dict }}
{{- $isOwn := regexMatch (printf "^%s-[0-9]+[.]" .Chart.Name) (get $labels "helm.sh/chart") }}
{{- if and $isOwn (eq (get $labels "app.kubernetes.io/name") "synod") }}
{{- fail (printf "%s was installed before aliases became part of names: set %s.nameOverride=synod to keep it" $name .Chart.Name) }}
{{- end }}
{{- end }}
