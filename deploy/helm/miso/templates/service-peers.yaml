# Headless. Nodes discover each other through the DNS records _grpc._tcp.miso-node-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}.
apiVersion: v1
kind: Service
metadata:
  name: miso-node-peers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  clusterIP: None
  # A node discovers its peers before it is ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "miso.selector" . | nindent 4 }}
  ports:
    - name: grpc
      port: 5001
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
    {{- if (.Values.serviceMonitor).enabled }}
    - name: management
      port: 8558
      targetPort: management
      protocol: TCP
      appProtocol: http
    {{- end }}
