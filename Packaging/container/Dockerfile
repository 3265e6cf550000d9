FROM swift:6.3-bookworm AS build
WORKDIR /source
COPY . .
RUN bash scripts/setup && swift build -c release --static-swift-stdlib -debug-info-format none --product p2pnode

FROM debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends \
    ca-certificates git libcurl4 libedit2 libqrencode4 libsecp256k1-1 libsodium23 libsqlite3-0 openssh-client rsync
COPY --from=build /source/.build/release/p2pnode /usr/local/bin/
COPY --from=build /source/.build/release/p2pnode_Dashboard.resources /usr/local/bin/p2pnode_Dashboard.resources
COPY Packaging/container/rent /
# Only the host's loopback address leads to this port: compose.yaml.
ENV LANG=C.UTF-8 P2PNODE_HTTP=0.0.0.0:8080 P2PNODE_HTTP_ALLOW_REMOTE=true
WORKDIR /project
CMD ["bash", "/rent"]
