{{- if (.Values.hub).enabled }}
{{- if or (not (include "miso.certificate" .)) (has "peers" ((.Values.security).openTo | default list)) }}
{{- fail "hub.enabled: sites must authenticate. Set security.existingSecret or security.certManager, and remove peers from security.openTo" }}
{{- end }}
# Child sites dial this Service. It exposes only the peer port, and TLS must pass through to the nodes.
apiVersion: v1
kind: Service
metadata:
  name: miso-node-uplinks
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
  {{- with .Values.hub.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- $type := .Values.hub.type | default "LoadBalancer" }}
  type: {{ $type }}
  {{- if eq $type "LoadBalancer" }}
  # Keeps the sites' addresses, for the log and for hub.sourceRanges.
  externalTrafficPolicy: Local
  {{- with .Values.hub.sourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- else if .Values.hub.sourceRanges }}
  {{- fail "hub.sourceRanges: only a Service of hub.type LoadBalancer can restrict its clients" }}
  {{- end }}
  selector:
    {{- include "miso.selector" . | nindent 4 }}
  ports:
    - name: uplinks
      port: {{ .Values.hub.port | default 443 }}
      targetPort: peers
      protocol: TCP
{{- end }}
