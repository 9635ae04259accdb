# Two nodes on this machine, to develop functions with. The image comes first: image/README.md
#   podman-compose -f deploy/compose.yaml up -d          or docker compose
#   podman-compose -f deploy/compose.yaml down           --volumes takes what they keep
# Functions on this machine use the first node without being told. With MISO_HOST_PORT=5002 they use the second, as if they ran elsewhere.
name: miso
services:
  one:
    image: ${MISO_IMAGE:-miso-node:0.3.0}
    environment:
      MISO_NODE_NAME: one
      MISO_OVERLAY_DISCOVERY_NODE_TYPE: config
      MISO_SEEDS: two:5001
    # Whoever reaches a node can change every state: none but this machine does.
    ports: ["127.0.0.1:5001:5001", "127.0.0.1:8558:8558"]
    volumes: ["one:/var/lib/miso"]
    stop_grace_period: 30s
  two:
    image: ${MISO_IMAGE:-miso-node:0.3.0}
    environment:
      MISO_NODE_NAME: two
      MISO_OVERLAY_DISCOVERY_NODE_TYPE: config
      MISO_SEEDS: one:5001
    ports: ["127.0.0.1:5002:5001"]
    volumes: ["two:/var/lib/miso"]
    stop_grace_period: 30s
volumes:
  one:
  two:
