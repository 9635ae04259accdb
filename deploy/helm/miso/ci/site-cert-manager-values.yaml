security:
  certManager:
    issuerRef:
      name: edge-ca
    permit: read=catalog/&write=shop-17/
  functionKeys: |
    -----BEGIN PUBLIC KEY-----
    MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=
    -----END PUBLIC KEY-----
site:
  name: shop-17
  uplinks: ["a.example.com:443", "b.example.com:443"]
  bandwidth: 1048576
hub:
  enabled: true
  sourceRanges: [192.0.2.0/24]
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-type: nlb
networkPolicy:
  enabled: true
