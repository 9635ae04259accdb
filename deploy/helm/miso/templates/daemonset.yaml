{{- $certificate := include "miso.certificate" . }}
{{- range list "MISO_SECURITY_DIR" "MISO_PEER_PORT" "MISO_NODE_NAME" "MISO_NODE_IP" "MISO_GRPC_HOST" "MISO_GRPC_PORT" "MISO_DIRECT_PORT" "MISO_MANAGEMENT_PORT" "MISO_OVERLAY_DISCOVERY_NODE_TYPE" "MISO_DISCOVERY_SERVICE_NAME" "MISO_DISCOVERY_PORT_NAME" "MISO_DATA_DIR" "MISO_TAKE_OVER" "MISO_REDIS_PORT" "MISO_REDIS_HOST" "MISO_REDIS_FUNCTION" "MISO_REDIS_TLS_CERT" "MISO_REDIS_TLS_KEY" }}
{{- if hasKey $.Values.env . }}
{{- fail (printf "env.%s: the chart sets this variable from other values; remove it from env" .) }}
{{- end }}
{{- end }}
{{- $onMachine := eq .Values.storage.volume "hostPath" }}
{{- $hostNetwork := eq .Values.network "host" }}
{{- $redisTls := and (.Values.redis).enabled (.Values.redis).tlsSecret }}
{{- $voters := .Values.voters | default list }}
{{- if and (or $voters .Values.failover) (lt (len $voters) 3) }}
{{- fail "voters: name at least three machines, because a majority must survive the loss of one" }}
{{- end }}
{{- if and .Values.witness (not (has .Values.witness $voters)) }}
{{- fail "witness: name one of the voters" }}
{{- end }}
{{- if and $voters (not $onMachine) }}
{{- fail "voters: a voter must remember its votes when its pod is replaced; set storage.volume=hostPath" }}
{{- end }}
# One MISO node on every machine of the cluster.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: miso-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
  {{- with $certificate }}
  annotations:
    miso/certificate: {{ . }}
  {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "miso.selector" . | nindent 6 }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      {{- if include "miso.takesOver" . }}
      # The new node starts next to the old one, takes over its data, and is ready before the old one exits.
      maxSurge: 1
      maxUnavailable: 0
      {{- else }}
      # One at a time: functions have no node while theirs is replaced.
      {{- if $hostNetwork }} No surge, because two nodes on one machine would need the same ports.
      {{- else if $onMachine }} No surge, because two nodes on one machine would need the same data directory.
      {{- end }}
      maxSurge: 0
      maxUnavailable: 1
      {{- end }}
  # Gives a new node time to catch up before the next node stops.
  minReadySeconds: 15
  template:
    metadata:
      labels:
        {{- include "miso.labels" . | nindent 8 }}
    spec:
      serviceAccountName: miso-node
      automountServiceAccountToken: false
      # Otherwise Kubernetes adds variables such as MISO_NODE_PORT for the Service, which the node would report as unknown.
      enableServiceLinks: false
      {{- if $hostNetwork }}
      # Machine addresses are stable, so outside nodes can use them as seeds, and mDNS finds nodes on the same LAN segment.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      # A stopping node waits up to 35 seconds for its triggers' requests, and needs up to 20 more.
      # Before that, a primary or standby with failover serves for up to an hour, until the peer that replaces it has caught up.
      terminationGracePeriodSeconds: 3660
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      {{- if and $onMachine .Values.storage.own }}
      initContainers:
        # The directory that the kubelet creates for a hostPath belongs to root, and fsGroup does not apply to it.
        - name: own-data
          image: {{ include "miso.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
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
      {{- end }}
      containers:
        - name: node
          image: {{ include "miso.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: ["node"]
          env:
            - name: MISO_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # The address that peers dial{{ if $hostNetwork }}; with the host network, the machine's{{ end }}.
            - name: MISO_NODE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # All addresses: functions connect through the Service, and the kubelet probes the management port.
            - name: MISO_GRPC_HOST
              value: "0.0.0.0"
            - name: MISO_GRPC_PORT
              value: {{ .Values.ports.grpc | quote }}
            - name: MISO_DIRECT_PORT
              value: {{ include "miso.directPort" . | default "off" | quote }}
            - name: MISO_MANAGEMENT_PORT
              value: {{ .Values.ports.management | quote }}
            {{- with include "miso.redisPort" . }}
            - name: MISO_REDIS_PORT
              value: {{ . | quote }}
            - name: MISO_REDIS_HOST
              value: "0.0.0.0"
            - name: MISO_REDIS_FUNCTION
              value: {{ $.Values.redis.function | default "redis" | quote }}
            {{- end }}
            {{- if $redisTls }}
            - name: MISO_REDIS_TLS_CERT
              value: "/etc/miso/redis/tls.crt"
            - name: MISO_REDIS_TLS_KEY
              value: "/etc/miso/redis/tls.key"
            {{- end }}
            {{- with .Values.waitForNear }}
            {{- if hasKey $.Values.env "MISO_WAIT_FOR_NEAR" }}
            {{- fail "env.MISO_WAIT_FOR_NEAR: the chart sets this variable from waitForNear; remove it from env" }}
            {{- end }}
            - name: MISO_WAIT_FOR_NEAR
              value: {{ join "," . | quote }}
            {{- end }}
            {{- with .Values.primaries }}
            {{- if hasKey $.Values.env "MISO_PRIMARY" }}
            {{- fail "env.MISO_PRIMARY: the chart sets this variable from primaries; remove it from env" }}
            {{- end }}
            {{- $pairs := list }}
            {{- range $function, $node := . }}
            {{- $pairs = append $pairs (printf "%s=%s" $function $node) }}
            {{- end }}
            - name: MISO_PRIMARY
              value: {{ join "," $pairs | quote }}
            {{- end }}
            {{- range $key := list "voters" "failover" "requeue" "witness" }}
            {{- with get $.Values $key }}
            {{- $name := printf "MISO_%s" (upper $key) }}
            {{- if hasKey $.Values.env $name }}
            {{- fail (printf "env.%s: the chart sets this variable from %s; remove it from env" $name $key) }}
            {{- end }}
            - name: {{ $name }}
              value: {{ join "," . | quote }}
            {{- end }}
            {{- end }}
            # All listed discovery methods run at the same time; config means MISO_SEEDS.
            - name: MISO_OVERLAY_DISCOVERY_NODE_TYPE
              value: {{ if $hostNetwork }}"akka-dns,mdns,config"{{ else }}"akka-dns,config"{{ end }}
            - name: MISO_DISCOVERY_SERVICE_NAME
              value: "miso-node-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
            - name: MISO_DISCOVERY_PORT_NAME
              value: "grpc"
            # The HTTP API accepts these host names without a token. $(...) adds those of the ConfigMap.
            - name: MISO_CONSOLE_NAMES
              value: {{ printf "%s,%s" (include "miso.serviceNames" .) (.Values.env.MISO_CONSOLE_NAMES | default "$(MISO_CONSOLE_NAMES)") | quote }}
            # Data, the node's id, and the export that a node writes after 30 days offline.
            - name: MISO_DATA_DIR
              value: "/var/lib/miso"
            {{- if include "miso.takesOver" . }}
            - name: MISO_TAKE_OVER
              value: "true"
            {{- end }}
            {{- if $certificate }}
            - name: MISO_SECURITY_DIR
              value: "/etc/miso/security"
            - name: MISO_PEER_PORT
              value: {{ .Values.ports.peers | default 5002 | quote }}
            {{- with include "miso.openTo" . }}
            - name: MISO_OPEN_TO
              value: {{ . | quote }}
            {{- end }}
            {{- end }}
            {{- with include "miso.triggerVariables" . }}
            {{- trim . | nindent 12 }}
            {{- end }}
            {{- with include "miso.siteVariables" . }}
            {{- trim . | nindent 12 }}
            {{- end }}
            {{- range $name, $value := omit .Values.env "MISO_CONSOLE_NAMES" }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          # More variables, such as MISO_SEEDS. Those above take precedence.
          envFrom:
            - configMapRef:
                name: miso-node
                optional: true
          ports:
            - name: grpc
              containerPort: {{ .Values.ports.grpc }}
              protocol: TCP
            {{- with include "miso.directPort" . }}
            - name: direct
              containerPort: {{ . }}
              protocol: TCP
            {{- end }}
            {{- with include "miso.redisPort" . }}
            - name: redis
              containerPort: {{ . }}
              protocol: TCP
            {{- end }}
            {{- if $certificate }}
            - name: peers
              containerPort: {{ .Values.ports.peers | default 5002 }}
              protocol: TCP
            {{- end }}
            - name: management
              containerPort: {{ .Values.ports.management }}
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
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/miso
            {{- if $certificate }}
            - name: security
              mountPath: /etc/miso/security
              readOnly: true
            {{- end }}
            {{- if $redisTls }}
            - name: redis-tls
              mountPath: /etc/miso/redis
              readOnly: true
            {{- end }}
            {{- if (.Values.triggers).caConfigMap }}
            - name: trigger-ca
              mountPath: /etc/miso/triggers
              readOnly: true
            {{- end }}
            # The JVM writes to it.
            - name: tmp
              mountPath: /tmp
      volumes:
        {{- if $onMachine }}
        # On the machine itself: outlives the pod, and stays when the DaemonSet is deleted.
        - name: data
          hostPath:
            path: {{ .Values.storage.path }}
            type: DirectoryOrCreate
        {{- else }}
        # Deleted with the pod. After an update the node is new and fetches data from its peers; data that only it had is lost.
        - name: data
          emptyDir: {}
        {{- end }}
        {{- if $certificate }}
        - name: security
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ $certificate }}
              # Always mounted, so that a change needs no restart. The node merges ca.d and revoked.d with the Secret's files.
              - configMap:
                  name: miso-node-security
                  optional: true
                  items:
                    - key: functions.pem
                      path: functions.pem
                    - key: trusted-cas.pem
                      path: ca.d/chart.crt
                    - key: revoked
                      path: revoked.d/chart
        {{- end }}
        {{- with (.Values.triggers).caConfigMap }}
        - name: trigger-ca
          configMap:
            name: {{ quote . }}
        {{- end }}
        {{- with $redisTls }}
        - name: redis-tls
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
