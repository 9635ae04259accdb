# A cloud hub, which sites reach through a load balancer on port 443.
# The Secret has the files from: miso ca node cluster-ca cloud
security:
  existingSecret: miso-files
site:
  name: cloud
hub:
  enabled: true
networkPolicy:
  enabled: true
# Every node stores the data of all sites, and needs about 200 KB of heap per uplink.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi
