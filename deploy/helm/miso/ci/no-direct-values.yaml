ports:
  direct: "off"
networkPolicy:
  enabled: true
