redis:
  enabled: true
  function: shop
security:
  existingSecret: miso-files
networkPolicy:
  enabled: true
