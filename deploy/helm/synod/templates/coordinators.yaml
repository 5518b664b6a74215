{{- $name := include "synod.name" . }}
{{- $values := .Values.coordinators }}
{{- /* `helm upgrade --reuse-values` from an earlier chart has no such section. */}}
{{- $valueStore := .Values.valueStore | default dict }}
{{- $hasSecretsKey := ne (include "synod.secretsKeySource" .) "none" }}
{{- $selector := include "synod.selector" (list . "coordinator") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-coordinator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "coordinator") | nindent 4 }}
spec:
  serviceName: {{ $name }}-coordinator
  replicas: {{ $values.replicas }}
  # No coordinator is ready before it has met the others, so they must not start one after another.
  podManagementPolicy: Parallel
  # Gives workers time to reconnect before a rolling update stops the next coordinator. Older versions of Kubernetes
  # ignore this with `Parallel`, so it is the readiness probe that waits for a restarted coordinator to catch up.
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
      {{- if (.Values.sso).enabled }}
      # A provider with `inCluster` reads the API server's keys with this account's token.
      serviceAccountName: {{ $values.serviceAccountName | default "default" | quote }}
      automountServiceAccountToken: true
      {{- else }}
      {{- include "synod.serviceAccount" $values | nindent 6 }}
      {{- end }}
      securityContext: {{- include "synod.unprivilegedPod" . | nindent 8 }}
      affinity:
        podAntiAffinity:
          {{- if eq $values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $selector | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels: {{- $selector | nindent 20 }}
            {{- end }}
      containers:
        - name: coordinator
          {{- include "synod.image" (list . $values.image) | nindent 10 }}
          args:
            # This accepts IPv4 too, also on a node without IPv6.
            - '--listen=[::]:7401'
            - --advertise=$(SYNOD_ID).{{ include "synod.coordinatorDomain" . }}:7401
            - --access=tokens
            - --auto-join
            {{- with include "synod.tokenPort" . }}
            - '--token-listen=[::]:{{ . }}'
            {{- end }}
            {{- with $valueStore.location }}
            - {{ printf "--value-store=%s" . | quote }}
            {{- end }}
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- with $valueStore.existingSecret }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          env:
            {{- include "synod.processEnv" . | nindent 12 }}
            - name: SYNOD_INITIAL_MEMBERS
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-members
                  key: members
            - name: SYNOD_ADDRESS
              value: 127.0.0.1:7401
            {{- if $hasSecretsKey }}
            - name: SYNOD_SECRETS_KEY_FILE
              value: /secrets-key/secrets.key
            {{- end }}
            {{- with $values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: grpc
              containerPort: 7401
            - name: https
              containerPort: 7501
            {{- with include "synod.tokenPort" . }}
            - name: grpc-token
              containerPort: {{ . }}
            {{- end }}
          # A new coordinator serves HTTP only once it is a member, which takes until the other pods run. After an hour
          # it is restarted, and continues to wait.
          startupProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          # /healthz doesn't depend on the other coordinators, so the loss of a majority restarts none.
          livenessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: https, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
            successThreshold: 2
          resources: {{- toYaml $values.resources | nindent 12 }}
          securityContext: {{- include "synod.unprivilegedContainer" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasSecretsKey }}
            - { name: secrets-key, mountPath: /secrets-key, readOnly: true }
            {{- end }}
            {{- with $values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tls
          secret:
            secretName: {{ $name }}-coordinator-tls
            defaultMode: 288 # 0440
        - name: tmp
          emptyDir: {}
        {{- if $hasSecretsKey }}
        - name: secrets-key
          secret:
            secretName: {{ $name }}-secrets-key
            defaultMode: 288 # 0440
        {{- end }}
        {{- with $values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $values.storage.size | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-coordinator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "coordinator") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $selector | nindent 6 }}
