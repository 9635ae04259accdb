redis:
  enabled: true
  function: shop
  tlsSecret: redis-tls
waitForNear: [sessions]
primaries:
  jobs: edge-1
  locks: edge-2
security:
  existingSecret: miso-files
networkPolicy:
  enabled: true
