security:
  certManager:
    issuerRef:
      name: edge-ca
      kind: ClusterIssuer
  functionKeys: |
    -----BEGIN PUBLIC KEY-----
    MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=
    -----END PUBLIC KEY-----
  revoked: |
    45cec0675db61ef8
  trustedCAs: |
    -----BEGIN CERTIFICATE-----
    MIIBeTCCAR+gAwIBAgIUJgX0P6QFmO7Ie+NnXT2DGQPyVMgwCgYIKoZIzj0EAwIw
    EjEQMA4GA1UEAwwHZXhhbXBsZTAeFw0yNjEyMjYyMzQ0MjVaFw0yNjEyMjcyMzQ0
    MjVaMBIxEDAOBgNVBAMMB2V4YW1wbGUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNC
    AAT8JyeTweFp7gu2RGQ6GCf3tp5YwNU+VOLh0gvEKsNa7gQDPRe5YBg5KgU8WHAL
    P8F3QAkytjBLMtjbb1DebRzqo1MwUTAdBgNVHQ4EFgQUi+ZSHKFcTkdSFjGUZvCj
    mAMn0EUwHwYDVR0jBBgwFoAUi+ZSHKFcTkdSFjGUZvCjmAMn0EUwDwYDVR0TAQH/
    BAUwAwEB/zAKBggqhkjOPQQDAgNIADBFAiEA+YpMC4wUoR8QHe+x2+ZXTgZwiKmK
    KTLKyy1wAJzfm5wCIDxtuIJdt0TuJ+wp+LMI79YPqzZz4UMAUyxcbCpvOVRQ
    -----END CERTIFICATE-----
