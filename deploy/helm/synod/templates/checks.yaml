{{- if eq (toString .Values.enabled) "false" }}
{{- fail (printf "enabled=false works only through a parent chart: give its dependency `condition: %s.enabled`" .Chart.Name) }}
{{- end }}

{{- /* Copies of this chart in one parent chart share only `.Release`, so each copy records its name there. */}}
{{- if kindIs "map" .Release }}
{{- $name := include "synod.name" . }}
{{- $key := printf "synod/%s" $name }}
{{- with get .Release $key }}
{{- fail (printf "%s and %s would both be named %s: set nameOverride for the one that is not installed yet" . $.Chart.Name $name) }}
{{- end }}
{{- $_ := set .Release $key .Chart.Name }}
{{- end }}
