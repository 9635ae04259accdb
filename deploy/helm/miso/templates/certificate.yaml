{{- if (((.Values.security).certManager).issuerRef).name }}
# All nodes share this certificate. They reload it when cert-manager renews it.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: miso-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
spec:
  secretName: miso-node-certificate
  commonName: miso-node
  uris:
    - {{ include "miso.certificateUri" . | quote }}
  usages:
    - digital signature
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  # Renew early, because a machine may be offline for months.
  duration: 8760h
  renewBefore: 5840h
  issuerRef:
    {{- toYaml .Values.security.certManager.issuerRef | nindent 4 }}
{{- end }}
