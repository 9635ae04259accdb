image:
  repository: miso-node
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# pod: nodes use the pod network and discover each other by DNS.
# host: nodes use the machine's address and ports, and also discover nodes outside Kubernetes by mDNS.
network: pod

# During an update, start the new node next to the old one and hand the data over. Needs network: pod and storage.volume: hostPath.
# Otherwise the old node stops first.
handOver: true

storage:
  # hostPath: data stays on the machine and outlives the pod and the DaemonSet.
  # emptyDir: every pod update loses the data that no other node has.
  volume: hostPath
  path: /var/lib/miso
  # Run an init container as root that makes the node's user the owner of the directory.
  own: true

# Authentication (docs/security.md). A first installation must set existingSecret, certManager.issuerRef or open.
# An upgrade that sets none of them keeps the current Secret.
security:
  # A Secret with the files from `miso ca node` or `miso ca site`: tls.crt, tls.key, ca.crt, functions.pem and optionally revoked. All nodes share it.
  existingSecret: ""
  # Let cert-manager issue and renew the certificate that all nodes share. Also set functionKeys.
  certManager:
    # The issuer's name, and `kind: ClusterIssuer` if it is not an Issuer in this namespace. CA and Vault issuers put
    # their CA into the Secret (ca.crt). If your issuer does not, set trustedCAs.
    issuerRef: {}
    # The certificate's name is spiffe://CLUSTER/miso-node. It must match `miso ca new --cluster`, because tokens
    # and the certificates of nodes outside Kubernetes contain that name.
    cluster: miso
    # For a site certificate: the limits of site.name, for example read=catalog/&write=shop-17/ (docs/security.md#site-certificates).
    # Required with site.uplinks. Empty requests a certificate for the whole cluster.
    permit: ""
  # The public keys that verify tokens: --set-file security.functionKeys=CA_DIR/functions.pem
  # Required with certManager. Replaces functions.pem in existingSecret.
  functionKeys: ""
  # CA certificates (PEM) to trust in addition to ca.crt in the Secret, for example during a CA rotation.
  trustedCAs: ""
  # Revoked serial numbers and token ids, one per line, in addition to the file revoked in the Secret.
  revoked: ""
  # What needs no authentication even with certificates: any of peers, functions and metrics. serviceMonitor adds metrics.
  openTo: []
  # Run without certificates. Any client that can reach a node can read and change all data, and each node logs a warning.
  open: false

ports:
  # The Service always has port 5001. With another number here, functions that use the Service stay on gRPC.
  grpc: 5001
  # For direct connections, which are faster than gRPC. "off" (in quotes) keeps all traffic on gRPC, for example in a service mesh.
  direct: 5004
  # Used only with certificates.
  peers: 5002
  management: 8558

# The Redis protocol (docs/redis.md). Clients connect to the Service miso-node, which leads to the node on their own machine.
# With certificates, their password is a function's token.
redis:
  enabled: false
  port: 6379
  # The function of clients that send no user name. Every node replicates its data.
  function: redis
  # A Secret with tls.crt and tls.key (PKCS #8) for the name of the Service. With it, the port accepts only TLS. Restart the nodes after a renewal.
  tlsSecret: ""

# The first primary of each function that has locks or queues, such as {jobs: edge-1} (docs/primary.md). A node has the name of its machine.
primaries: {}

# The three to seven machines whose nodes decide failovers (docs/voters.md).
voters: []
# The functions whose standby takes over automatically, such as [jobs] (docs/failover.md).
failover: []
# Those of them that repeat a popped job instead of losing it in a failure, as Sidekiq needs (docs/failover.md#requeueing).
requeue: []
# A voter that holds no data of these functions. If only two other machines remain, also set env.MISO_FAILOVER_ALONE to "true".
witness: ""

# The functions whose writes are answered only once the near nodes have them, such as [sessions] (docs/concepts.md#waiting-for-near-peers).
waitForNear: []

# Post changes to functions (docs/triggers.md).
triggers:
  # By name, for example: sales: {function: pos, keys: "shop-*:sales", url: "http://gateway.openfaas:8080/function/accounts", format: binary}
  definitions: {}
  # A Secret whose key `secret` signs the requests: "whsec_" and 24 to 64 bytes in base64. The definitions need it.
  existingSecret: ""
  # A ConfigMap whose key `ca.crt` has the authorities of https receivers. Empty for the JDK's.
  caConfigMap: ""

# The site that these nodes form. Sites are connected by uplinks; see examples/site.yaml.
site:
  # Empty selects the default site, which cannot have uplinks.
  name: ""
  # The host:port addresses of the parent site. Every node keeps one outbound connection to one of them.
  uplinks: []
  # Exchange with the parent only the objects whose ids start with one of `prefixes`, and the Redis keys that start with one of `keys`.
  # If both are empty, the site exchanges all that its certificate allows.
  prefixes: []
  keys: []
  # Functions that the nodes replicate even before they are first used in the site.
  functions: []
  # The limit for each uplink in bytes per second, for example 64 KiB. Empty means unlimited.
  bandwidth: ""
  # The replication interval of the uplinks, for example 1 s. Empty means 100 ms.
  interval: ""

# The Service miso-node-uplinks, which exposes only the peer port to child sites; see examples/hub.yaml. Needs certificates.
hub:
  enabled: false
  # LoadBalancer, NodePort, or ClusterIP behind your own gateway. It must pass TLS through, and allow more than 50 s of silence.
  type: LoadBalancer
  port: 443
  annotations: {}
  # The CIDR ranges that may connect to the load balancer. Empty means all.
  sourceRanges: []

# More environment variables for the node, such as MISO_SEEDS. Values must be strings. They take precedence over
# the optional ConfigMap miso-node.
env:
  # The other 40% is for threads, network buffers and the JVM. A node rejects writes before its heap is full. If it
  # runs out of memory anyway, it exits and Kubernetes restarts it.
  JAVA_TOOL_OPTIONS: "-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError"
  MISO_LOG_FORMAT: json

resources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 512Mi

# Select the machines that run a node. {operator: Exists} tolerates every taint.
nodeSelector: {}
tolerations: []
priorityClassName: ""

# Restricts which other pods can reach the nodes on the pod network. Has no effect unless the network plugin enforces it.
networkPolicy:
  enabled: false
  # NetworkPolicy peers that may use the gRPC, direct and Redis ports. The default is all pods in the cluster.
  functions:
    - namespaceSelector: {}
  # NetworkPolicy peers that may use the management port. Probes from the machine itself always get through.
  management: []

# Let the Prometheus Operator, which must be installed, scrape every node. With networkPolicy, list Prometheus under management.
serviceMonitor:
  enabled: false
  interval: 3s
  # Labels by which the operator selects monitors, for example release: prometheus.
  labels: {}

clusterDomain: cluster.local

# Also render the namespace, with the pod security level that the other values need. This is for `helm template`;
# with `helm install`, use --create-namespace.
createNamespace: false
