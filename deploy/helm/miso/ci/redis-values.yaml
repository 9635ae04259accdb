redis:
  enabled: true
  function: shop
  tlsSecret: redis-tls
security:
  existingSecret: miso-files
networkPolicy:
  enabled: true
