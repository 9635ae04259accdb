spring.application.name: visits

miso:
  mode: embedded
  cluster-name: visits
  discovery.methods: [config]

management:
  endpoint.health.probes.enabled: true
  endpoints.web.exposure.include: health, metrics

---
spring.config.activate.on-cloud-platform: kubernetes

miso:
  grpc:
    host: 0.0.0.0
    port: 5001
    advertised-host: ${POD_IP}
  direct.port: 5004
  # Without certificates, only the NetworkPolicy in kubernetes.yaml protects these two ports.
  security.open-to: [peers, functions]
  discovery:
    methods: [akka-dns]
    service.name: visits-peers.${POD_NAMESPACE}.svc.cluster.local
