# Two connected nodes on this machine, for developing functions. Build the image first; see image/README.md.
#   podman-compose -f deploy/compose.yaml up -d          docker compose works too
#   podman-compose -f deploy/compose.yaml down           add --volumes to delete their data
# Functions on this machine use the first node by default. With MISO_HOST_PORT=5002 they use the second, as if they ran on another machine.
# Redis clients reach the first node with `redis-cli -p 6380`, and the second with `redis-cli -p 6381`.
name: miso
services:
  one:
    image: ${MISO_IMAGE:-miso-node:0.6.0}
    environment:
      MISO_NODE_NAME: one
      MISO_CONSOLE_NAMES: one
      MISO_OVERLAY_DISCOVERY_NODE_TYPE: config
      MISO_SEEDS: two:5001
      MISO_DIRECT_PORT: "5004"
      MISO_REDIS_PORT: "6379"
    # The nodes have no authentication, so their ports are published only on the loopback address.
    ports: ["127.0.0.1:5001:5001", "127.0.0.1:5004:5004", "127.0.0.1:6380:6379", "127.0.0.1:8558:8558"]
    volumes: ["one:/var/lib/miso"]
    stop_grace_period: 60s
  two:
    image: ${MISO_IMAGE:-miso-node:0.6.0}
    environment:
      MISO_NODE_NAME: two
      MISO_CONSOLE_NAMES: two
      MISO_OVERLAY_DISCOVERY_NODE_TYPE: config
      MISO_SEEDS: one:5001
      MISO_REDIS_PORT: "6379"
    # The published port number differs from the node's, so functions stay on gRPC and need no direct port.
    ports: ["127.0.0.1:5002:5001", "127.0.0.1:6381:6379"]
    volumes: ["two:/var/lib/miso"]
    stop_grace_period: 60s
volumes:
  one:
  two:
