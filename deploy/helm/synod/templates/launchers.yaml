{{- if (.Values.pods).enabled }}
{{- $name := include "synod.name" . }}
{{- /* After `helm upgrade --reuse-values` from an earlier chart, `pods` has only the keys that were set. */}}
{{- $pods := .Values.pods }}
{{- $values := $pods.launcher | default dict }}
{{- $image := include "synod.image" (list . ($values.image | default "synod-worker-agent")) }}
{{- $templates := include "synod.podTemplates" . }}
{{- $metadata := include "synod.componentMetadata" (dict "root" . "component" "launcher" "name" (printf "%s-launcher" $name)) }}
{{- $selector := include "synod.selector" (list . "launcher") -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- $metadata | nindent 2 }}
data:
  templates.json: | {{- $templates | nindent 4 }}
---
# Only Prometheus calls a launcher.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-agent-launcher
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "launcher") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: http, port: 7501, targetPort: http }
---
# A launcher's id is the name of its pod. A StatefulSet keeps that name across restarts, and the agents' certificate
# covers it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-agent-launcher
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "launcher") | nindent 4 }}
spec:
  serviceName: {{ $name }}-agent-launcher
  replicas: {{ dig "replicas" 2 $pods }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- with $values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # A launcher reads the templates only when it starts.
        checksum/templates: {{ sha256sum $templates | quote }}
        {{- with $values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "synod.podSettings" (list . $values) | nindent 6 }}
      serviceAccountName: {{ $name }}-launcher
      securityContext: {{- include "synod.unprivilegedPod" . | nindent 8 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $selector | nindent 20 }}
      containers:
        - name: launcher
          {{- $image | nindent 10 }}
          command: [node, /opt/synod/worker-agent/launcher.cjs]
          args:
            - --namespace={{ include "synod.podNamespace" . }}
            - --runtime-image={{ (fromYaml $image).image }}
            - --templates=/templates/templates.json
            - '--http-listen=[::]:7501'
            {{- with $pods.capacity }}
            - --capacity={{ . }}
            {{- end }}
            {{- with $pods.startTimeout }}
            - --start-timeout={{ . }}
            {{- end }}
            {{- range $key, $value := $pods.labels }}
            - {{ printf "--labels=%s=%s" $key $value | quote }}
            {{- end }}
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
            - name: SYNOD_POD_COORDINATORS
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-members
                  key: tokenAddresses
          ports:
            - name: http
              containerPort: 7501
          # /healthz depends on neither the coordinators nor the API server, so their outage restarts no launcher.
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # A rolling update stops at a launcher that gets no session with a coordinator.
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml ($values.resources | default dict) | nindent 12 }}
          securityContext: {{- include "synod.unprivilegedContainer" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: templates, mountPath: /templates, readOnly: true }
      volumes:
        - name: tls
          secret:
            secretName: {{ $name }}-agent-tls
            defaultMode: 288 # 0440
        - name: templates
          configMap:
            name: {{ $name }}-launcher
{{- end }}
