# The Java template's example function. Build and deploy it from the root of a checkout:
#   faas-cli up -f deploy/openfaas/stack.yml
version: 1.0
provider:
  name: openfaas
  gateway: http://127.0.0.1:8080
functions:
  visits:
    lang: java17-miso
    handler: ./template/java17-miso/function
    image: registry.example.com/visits:latest
    environment:
      MISO_FUNCTION_NAME: visits
      MISO_HOST_IP: miso-node.miso.svc.cluster.local
      # If the nodes require tokens: faas-cli secret create visits-token --from-file=visits.token
      # MISO_TOKEN_FILE: /var/openfaas/secrets/visits-token
    # secrets:
    #   - visits-token
    limits:
      memory: 256Mi
