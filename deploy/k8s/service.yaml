# Rendered from deploy/helm/miso by .ci/kubernetes/chart --write: change it there.
# The stable name that connects a function to the node on its own machine, and never to another node:
# MISO_HOST_IP=miso-node.miso.svc.cluster.local. If a machine has no ready node, packets are dropped, not refused.
apiVersion: v1
kind: Service
metadata:
  name: miso-node
  namespace: miso
  labels:
    app.kubernetes.io/name: miso-node
    app.kubernetes.io/part-of: miso
spec:
  type: ClusterIP
  internalTrafficPolicy: Local
  selector:
    app.kubernetes.io/name: miso-node
  ports:
    - name: grpc
      port: 5001
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
    # The node sends this number to its clients, so it must equal the container's port.
    - name: direct
      port: 5004
      targetPort: direct
      protocol: TCP
      appProtocol: tcp
