{{- $name := include "synod.name" . -}}
# Gives each coordinator a name, by which the others reach it even while it isn't ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-coordinator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "coordinator") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "synod.selector" (list . "coordinator") | nindent 4 }}
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: tcp }
    - { name: https, port: 7501, targetPort: https }
    {{- with include "synod.tokenPort" . }}
    - { name: grpc-token, port: {{ . }}, targetPort: grpc-token, appProtocol: tcp }
    {{- end }}
---
# Leads clients to a coordinator that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "synod.labels" (list . "api") | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector: {{- include "synod.selector" (list . "coordinator") | nindent 4 }}
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: tcp }
    - { name: https, port: 7501, targetPort: https }
    {{- with include "synod.tokenPort" . }}
    - { name: grpc-token, port: {{ . }}, targetPort: grpc-token, appProtocol: tcp }
    {{- end }}
