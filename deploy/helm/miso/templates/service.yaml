# The stable name that connects a function to the node on its own machine, and never to another node:
# MISO_HOST_IP=miso-node.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}. If a machine has no ready node, packets are dropped, not refused.
apiVersion: v1
kind: Service
metadata:
  name: miso-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  internalTrafficPolicy: Local
  selector:
    {{- include "miso.selector" . | nindent 4 }}
  ports:
    - name: grpc
      port: 5001
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
    {{- with include "miso.directPort" . }}
    # The node sends this number to its clients, so it must equal the container's port.
    - name: direct
      port: {{ . }}
      targetPort: direct
      protocol: TCP
      appProtocol: tcp
    {{- end }}
    {{- with include "miso.redisPort" . }}
    - name: redis
      port: {{ . }}
      targetPort: redis
      protocol: TCP
      appProtocol: tcp
    {{- end }}
