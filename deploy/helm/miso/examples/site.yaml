# A shop that can only dial out, over a metered link.
# The Secret has the files from: miso ca site cluster-ca shop-17 --read catalog/ --write shop-17/
security:
  existingSecret: miso-files
site:
  name: shop-17
  uplinks: ["hub.example.com:443"]
  prefixes: [shop-17/, catalog/]
  functions: [orders]
  bandwidth: 64 KiB
  interval: 1 s
