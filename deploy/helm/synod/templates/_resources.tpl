{{/* Takes a Kubernetes quantity, such as 512Mi, and returns its bytes. */}}
{{- define "synod.bytes" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit | default 1) | int64 -}}
{{- end }}

{{/*
Returns the bytes of one of the agent's size options, from `extraArgs`, `extraEnv` or the default, in that order.
Takes a dict of values (the agents'), option and default.
*/}}
{{- define "synod.agentSize" -}}
{{- $size := .default -}}
{{- $variable := printf "SYNOD_%s" (.option | upper | replace "-" "_") -}}
{{- range .values.extraEnv -}}
{{- if and (eq .name $variable) .value -}}
{{- $size = .value -}}
{{- end -}}
{{- end -}}
{{- $flag := printf "--%s[= ]" .option -}}
{{- range regexFindAll (printf "%s[0-9][^-]*" $flag) (join " " .values.extraArgs) -1 -}}
{{- $size = regexReplaceAll $flag . "" -}}
{{- end -}}
{{- /* Unlike in Kubernetes, 2g, 2 GB and 2Gi are the same size. */ -}}
{{- $size = $size | toString | upper | nospace | trimSuffix "B" | trimSuffix "I" -}}
{{- include "synod.bytes" (regexReplaceAll "[KMGT]$" $size "${0}i") -}}
{{- end }}

{{/* The agent's own default of 10Gi would need more ephemeral storage than GKE Autopilot allows a pod. */}}
{{- define "synod.agentCache" -}}
5Gi
{{- end }}

{{/*
The disk space that an agent may fill: its cache, its finished attempts, and the output of its running attempts. Each of
those has two streams, whose timestamps add an eighth. At most 16 running attempts count, because few attempts fill their
streams, and an agent with a large capacity would fit on no node. Takes the agents' values.
*/}}
{{- define "synod.agentStorage" -}}
{{- $cache := include "synod.agentSize" (dict "values" . "option" "cache-bytes" "default" (include "synod.agentCache" .)) -}}
{{- $finished := include "synod.agentSize" (dict "values" . "option" "keep-bytes" "default" "1Gi") -}}
{{- $stream := include "synod.agentSize" (dict "values" . "option" "output-bytes" "default" "64Mi") -}}
{{- $running := mulf (min .capacity 16) 2 $stream 1.125 -}}
{{- divf (addf $cache $finished $running) 1048576 | ceil | int64 }}Mi
{{- end }}

{{/*
The agents' resources, which always limit memory and request ephemeral storage. These defaults are not in values.yaml,
because Kubernetes would refuse them together with a larger request or a smaller limit.
*/}}
{{- define "synod.agentResources" -}}
{{- $resources := deepCopy (.Values.agents.resources | default dict) -}}
{{- if not ($resources.limits).memory -}}
{{- $limit := "2Gi" -}}
{{- $request := ($resources.requests).memory | default 0 -}}
{{- if gt (include "synod.bytes" $request | int64) (include "synod.bytes" $limit | int64) -}}
{{- $limit = $request -}}
{{- end -}}
{{- $_ := set $resources "limits" (set ($resources.limits | default dict) "memory" $limit) -}}
{{- end -}}
{{- $requests := $resources.requests | default dict -}}
{{- if not (or (hasKey $requests "ephemeral-storage") (hasKey $resources.limits "ephemeral-storage")) -}}
{{- $_ := set $resources "requests" (set $requests "ephemeral-storage" (include "synod.agentStorage" .Values.agents)) -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end }}
