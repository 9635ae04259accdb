# Rendered from deploy/helm/miso by .ci/kubernetes/chart --write: change it there.
# Headless. Nodes discover each other through the DNS records _grpc._tcp.miso-node-peers.miso.svc.cluster.local.
apiVersion: v1
kind: Service
metadata:
  name: miso-node-peers
  namespace: miso
  labels:
    app.kubernetes.io/name: miso-node
    app.kubernetes.io/part-of: miso
spec:
  type: ClusterIP
  clusterIP: None
  # A node discovers its peers before it is ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: miso-node
  ports:
    - name: grpc
      port: 5001
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
