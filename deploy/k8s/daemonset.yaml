# Rendered from deploy/helm/miso by .ci/kubernetes/chart --write: change it there.
# One MISO node on every machine of the cluster.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: miso-node
  namespace: miso
  labels:
    app.kubernetes.io/name: miso-node
    app.kubernetes.io/part-of: miso
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: miso-node
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      # The new node starts next to the old one, takes over its data, and is ready before the old one exits.
      maxSurge: 1
      maxUnavailable: 0
  # Gives a new node time to catch up before the next node stops.
  minReadySeconds: 15
  template:
    metadata:
      labels:
        app.kubernetes.io/name: miso-node
        app.kubernetes.io/part-of: miso
    spec:
      serviceAccountName: miso-node
      automountServiceAccountToken: false
      # Otherwise Kubernetes adds variables such as MISO_NODE_PORT for the Service, which the node would report as unknown.
      enableServiceLinks: false
      # A stopping node waits up to 35 seconds for its triggers' requests, and needs up to 20 more.
      # Before that, a primary or standby with failover serves for up to an hour, until the peer that replaces it has caught up.
      terminationGracePeriodSeconds: 3660
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The directory that the kubelet creates for a hostPath belongs to root, and fsGroup does not apply to it.
        - name: own-data
          image: miso-node:0.6.0
          imagePullPolicy: IfNotPresent
          command: ["chown", "10001:10001", "/var/lib/miso"]
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 16Mi
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
              add: ["CHOWN"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/miso
      containers:
        - name: node
          image: miso-node:0.6.0
          imagePullPolicy: IfNotPresent
          args: ["node"]
          env:
            - name: MISO_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # The address that peers dial.
            - name: MISO_NODE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # All addresses: functions connect through the Service, and the kubelet probes the management port.
            - name: MISO_GRPC_HOST
              value: "0.0.0.0"
            - name: MISO_GRPC_PORT
              value: "5001"
            - name: MISO_DIRECT_PORT
              value: "5004"
            - name: MISO_MANAGEMENT_PORT
              value: "8558"
            # All listed discovery methods run at the same time; config means MISO_SEEDS.
            - name: MISO_OVERLAY_DISCOVERY_NODE_TYPE
              value: "akka-dns,config"
            - name: MISO_DISCOVERY_SERVICE_NAME
              value: "miso-node-peers.miso.svc.cluster.local"
            - name: MISO_DISCOVERY_PORT_NAME
              value: "grpc"
            # The HTTP API accepts these host names without a token. $(...) adds those of the ConfigMap.
            - name: MISO_CONSOLE_NAMES
              value: "miso-node,miso-node.miso,miso-node.miso.svc,miso-node.miso.svc.cluster.local,$(MISO_CONSOLE_NAMES)"
            # Data, the node's id, and the export that a node writes after 30 days offline.
            - name: MISO_DATA_DIR
              value: "/var/lib/miso"
            - name: MISO_TAKE_OVER
              value: "true"
            - name: JAVA_TOOL_OPTIONS
              value: "-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError"
            - name: MISO_LOG_FORMAT
              value: "json"
          # More variables, such as MISO_SEEDS. Those above take precedence.
          envFrom:
            - configMapRef:
                name: miso-node
                optional: true
          ports:
            - name: grpc
              containerPort: 5001
              protocol: TCP
            - name: direct
              containerPort: 5004
              protocol: TCP
            - name: management
              containerPort: 8558
              protocol: TCP
          # There is no startup probe, because it would delay readiness after a crash.
          livenessProbe:
            httpGet:
              path: /alive
              port: management
            # A JVM on a small machine may take a while to start.
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
            # A stuck node waits for no peer.
            terminationGracePeriodSeconds: 60
          # Frequent, because functions cannot connect until the probe succeeds.
          readinessProbe:
            httpGet:
              path: /ready?or=restarting
              port: management
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 10
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/miso
            # The JVM writes to it.
            - name: tmp
              mountPath: /tmp
      volumes:
        # On the machine itself: outlives the pod, and stays when the DaemonSet is deleted.
        - name: data
          hostPath:
            path: /var/lib/miso
            type: DirectoryOrCreate
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
