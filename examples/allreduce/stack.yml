# Build and deploy both functions from the root of a checkout:
#   REGISTRY=registry.example.com/you faas-cli up -f examples/allreduce/stack.yml
version: 1.0
provider:
  name: openfaas
  gateway: http://127.0.0.1:8080
functions:
  allreduce-miso:
    lang: python3-miso
    handler: ./examples/allreduce/with-miso
    image: ${REGISTRY:-registry.example.com}/allreduce-miso:1
    labels:
      com.openfaas.scale.min: "3"
    limits:
      memory: 128Mi
  allreduce-redis:
    lang: python3-miso
    handler: ./examples/allreduce/with-redis
    image: ${REGISTRY:-registry.example.com}/allreduce-redis:1
    environment:
      REDIS_URL: redis://redis.allreduce.svc.cluster.local:6379
    labels:
      com.openfaas.scale.min: "3"
    limits:
      memory: 128Mi
