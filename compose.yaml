# A node for renting, on any system that has Docker. See docs/guides/DOCKER.md.
x-common: &common
  build: {context: ., dockerfile: Packaging/container/Dockerfile}
  # The dashboard, and tunnels to leases. Jupyter's usual 8888 is often taken, and then the container would not start.
  ports: ["127.0.0.1:8080:8080", "127.0.0.1:18800-18809:18800-18809"]

services:
  # Stays in the background: docker compose up -d, then docker exec -it p2pnode shell
  node:
    <<: *common
    container_name: p2pnode
    # The first shell starts the node, because its key needs a passphrase.
    command: [bash, -c, "trap 'p2pnode stop; exit 0' TERM; sleep infinity & wait"]
    init: true
    restart: unless-stopped
    stop_grace_period: 2m
    volumes: ["home:/root", "${P2PNODE_PROJECT:-~/p2pnode-projects}:/project"]
    environment: [P2PNODE_INVITATION, P2PNODE_PEERS, P2PNODE_SSH_COMMAND=ssh, CONTAINER_OUTLIVES_SHELL=true]

  # Ends with its shell: docker compose run --rm --service-ports rent
  rent:
    <<: *common
    profiles: [one-shell]
    volumes: ["home:/root", "${P2PNODE_PROJECT:-.}:/project"]
    environment: [P2PNODE_INVITATION, P2PNODE_PEERS]

volumes:
  home:
