{{- if (.Values.serviceMonitor).enabled }}
# Makes the Prometheus Operator scrape every node.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: miso-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "miso.selector" . | nindent 6 }}
  endpoints:
    - port: management
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
