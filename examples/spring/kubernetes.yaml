apiVersion: apps/v1
kind: Deployment
metadata:
  name: visits
spec:
  replicas: 3
  strategy:
    # An old pod stops only after a new pod is ready, which means that it has the data.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: visits}
  template:
    metadata:
      labels: {app: visits}
    spec:
      # Covers the preStop delay, the requests in flight and the handover of the data.
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: visits}
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: visits
          image: localhost/visits:1.0
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: JAVA_TOOL_OPTIONS
              value: -Xmx512m
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # The Service needs a moment to stop sending requests to a terminating pod.
            preStop:
              sleep: {seconds: 5}
---
apiVersion: v1
kind: Service
metadata:
  name: visits
spec:
  selector: {app: visits}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# The nodes find each other through this name, also while they start or stop.
apiVersion: v1
kind: Service
metadata:
  name: visits-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: visits}
  ports:
    - {name: grpc, port: 5001}
---
# The data is only in memory, so draining machines must not evict all pods at once.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: visits
spec:
  minAvailable: 2
  selector:
    matchLabels: {app: visits}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: visits
spec:
  podSelector:
    matchLabels: {app: visits}
  ingress:
    - ports: [{port: 8080}]
    - ports: [{port: 5001}, {port: 5004}]
      from:
        - podSelector:
            matchLabels: {app: visits}
