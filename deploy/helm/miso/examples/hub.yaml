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
# Every node stores the data of all sites. A heap of 640 MiB or more admits 2,000 connections.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi
