{{- $name := include "synod.name" . }}
{{- $values := .Values.agents }}
{{- $isRoot := and $values.runAsRoot (not .Values.platformUser) }}
{{- $ownVariables := list }}
{{- range $values.extraEnv }}
{{- $ownVariables = append $ownVariables .name }}
{{- end }}
{{- $keptVariables := concat $ownVariables ($values.keepEnv | default list) }}
{{- $selector := include "synod.selector" (list . "agent") -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-agent
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "agent") | nindent 4 }}
spec:
  {{- if not $values.autoscaling.enabled }}
  replicas: {{ $values.replicas }}
  {{- end }}
  # An agent has no port to probe. One that can't start exits within this time, which halts a rolling update.
  minReadySeconds: 10
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- with $values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "synod.podSettings" (list . $values) | nindent 6 }}
      {{- include "synod.serviceAccount" $values | nindent 6 }}
      # After the drain, the agent needs time to stop the remaining jobs and report them.
      terminationGracePeriodSeconds: {{ add $values.drainSeconds 60 }}
      securityContext:
        {{- if $isRoot }}
        runAsUser: 0
        runAsGroup: 0
        seccompProfile:
          type: RuntimeDefault
        {{- else }}
        {{- include "synod.unprivilegedPod" . | nindent 8 }}
        {{- end }}
      containers:
        - name: agent
          {{- include "synod.image" (list . $values.image) | nindent 10 }}
          args:
            - --capacity={{ $values.capacity }}
            - --on-stop=drain
            - --stop-timeout={{ $values.drainSeconds }}s
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            {{- include "synod.processEnv" . | nindent 12 }}
            - name: SYNOD_COORDINATORS
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-members
                  key: addresses
            - name: SYNOD_MAX_MEMORY_PERCENT
              value: {{ $values.maxMemoryPercent | default 90 | quote }}
            {{- if not (has "SYNOD_CACHE_BYTES" $ownVariables) }}
            - name: SYNOD_CACHE_BYTES
              value: {{ include "synod.agentCache" . }}
            {{- end }}
            {{- if and $keptVariables (not (has "SYNOD_KEEP_ENV" $ownVariables)) }}
            # Jobs run as another user than the agent. The agent withholds its own options even if they are named here.
            - name: SYNOD_KEEP_ENV
              value: {{ join "," $keptVariables | quote }}
            {{- end }}
            {{- with $values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- include "synod.agentResources" . | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              {{- if $isRoot }}
              # What the agent needs to run jobs as another user, to stop them, and to remove their files.
              add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID]
              {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- with $values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: data
          emptyDir: {}
        - name: tls
          secret:
            secretName: {{ $name }}-agent-tls
            defaultMode: 256 # 0400
        {{- with $values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
