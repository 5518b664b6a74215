{{- if eq .Values.tls.source "cert-manager" }}
{{- $name := include "synod.name" . }}
{{- $issuerRef := .Values.tls.certManager.issuerRef }}
{{- if not $issuerRef }}
{{- $issuerRef = dict "kind" "Issuer" "name" (printf "%s-ca" $name) }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "synod.componentMetadata" (dict "root" . "component" "certificates" "name" (printf "%s-self-signed" $name)) | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "synod.componentMetadata" (dict "root" . "component" "certificates" "name" $issuerRef.name) | nindent 2 }}
spec:
  isCA: true
  commonName: Synod authority {{ $name }}
  secretName: {{ $name }}-ca
  duration: 87600h
  # The authority keeps its key when it is renewed, so that the certificates which it has signed stay valid.
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Never }
  issuerRef: { kind: Issuer, name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "synod.componentMetadata" (dict "root" . "component" "certificates" "name" $issuerRef.name) | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-ca
{{- end }}
{{- range $role := list "coordinator" "agent" "client" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "synod.componentMetadata" (dict "root" $ "component" "certificates" "name" (printf "%s-%s" $name $role)) | nindent 2 }}
spec:
  commonName: {{ $name }}-{{ $role }}
  secretName: {{ $name }}-{{ $role }}-tls
  duration: {{ mul $.Values.tls.validDays 24 }}h
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  issuerRef: {{- toYaml $issuerRef | nindent 4 }}
  uris:
    - synod://{{ $role }}/{{ $name }}-{{ $role }}{{ if ne $role "client" }}-*{{ end }}
  {{- if eq $role "coordinator" }}
  dnsNames: {{- include "synod.hosts" $ | splitList "," | toYaml | nindent 4 }}
  ipAddresses: [127.0.0.1, '::1']
  usages: [digital signature, server auth, client auth]
  {{- else }}
  usages: [digital signature, client auth]
  {{- end }}
{{- end }}
{{- end }}
