security:
  open: true
triggers:
  existingSecret: trigger-secret
  caConfigMap: receiver-ca
  definitions:
    sales: {function: pos, keys: "shop-*:sales", url: "https://accounts.example.com/", format: binary, consume: true}
