{{- $security := .Values.security | default dict }}
{{- $certificate := include "miso.certificate" . }}
{{- if and (eq $certificate "miso-node-certificate") (not $security.existingSecret) (not $security.functionKeys) (not (has "functions" ($security.openTo | default list))) }}
{{- fail "security.functionKeys is required with cert-manager, whose Secret has no keys to verify tokens. Add --set-file security.functionKeys=CA_DIR/functions.pem ('miso ca new' creates that file), or add functions to security.openTo" }}
{{- end }}
{{- if and $certificate (or $security.revoked $security.trustedCAs) (hasPrefix "0.2." (toString .Values.image.tag)) }}
{{- fail "security.revoked and security.trustedCAs need an image of version 0.3.0 or later, because older nodes would ignore them. Change image.tag, or put the entries into the Secret" }}
{{- end }}
{{- if and $certificate (or $security.functionKeys $security.revoked $security.trustedCAs) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: miso-node-security
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
{{- /* binaryData passes on what --set-file read, in any encoding; the node decodes it. */}}
binaryData:
  {{- with $security.functionKeys }}
  functions.pem: {{ b64enc . | quote }}
  {{- end }}
  {{- with $security.revoked }}
  revoked: {{ b64enc . | quote }}
  {{- end }}
  {{- with $security.trustedCAs }}
  trusted-cas.pem: {{ b64enc . | quote }}
  {{- end }}
{{- end }}
