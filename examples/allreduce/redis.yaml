# The Redis server of allreduce-redis. It has no password and saves nothing, so use it only for this example.
apiVersion: v1
kind: Namespace
metadata:
  name: allreduce
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis
  namespace: allreduce
spec:
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          command: [redis-server, --save, "", --protected-mode, "no"]
          securityContext:
            runAsUser: 999
          readinessProbe:
            tcpSocket:
              port: 6379
            periodSeconds: 2
          resources:
            limits:
              memory: 128Mi
---
apiVersion: v1
kind: Service
metadata:
  name: redis
  namespace: allreduce
spec:
  selector:
    app: redis
  ports:
    - port: 6379
