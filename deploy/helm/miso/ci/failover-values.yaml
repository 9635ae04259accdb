redis:
  enabled: true
voters: [edge-1, edge-2, edge-3]
failover: [jobs, locks]
requeue: [jobs]
witness: edge-3
env:
  MISO_FAILOVER_ALONE: "true"
security:
  existingSecret: miso-files
