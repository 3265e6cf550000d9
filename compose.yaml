# A node for renting, on any system that has Docker: docker compose run --rm --service-ports rent
services:
  rent:
    build: {context: ., dockerfile: Packaging/container/Dockerfile}
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["home:/root", ".:/project"]
    environment: [P2PNODE_INVITATION, P2PNODE_PEERS]
volumes:
  home:
