# The compiler of Packaging/swift-version.
ARG SWIFT_VERSION=6.3.1
FROM swift:${SWIFT_VERSION}-bookworm AS build
WORKDIR /source
COPY . .
RUN bash Packaging/container/unpack-or-compile

FROM debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends \
    ca-certificates git libcurl4 libedit2 libminiupnpc17 libnatpmp1 libqrencode4 libsecp256k1-1 libsodium23 \
    libsqlite3-0 openssh-client rclone rsync
# The project belongs to the laptop's user. If git distrusted it, `launch` would miss some of its ignore rules.
RUN git config --system safe.directory '*'
COPY --from=build /source/.build/release/p2pnode /usr/local/bin/
COPY --from=build /source/.build/release/p2pnode_Dashboard.resources /usr/local/bin/p2pnode_Dashboard.resources
COPY Packaging/container/rent /usr/local/bin/shell
RUN chmod 755 /usr/local/bin/shell
# Only the host's loopback address leads to these ports: compose.yaml.
ENV LANG=C.UTF-8 P2PNODE_HTTP=0.0.0.0:8080 P2PNODE_HTTP_ALLOW_REMOTE=true P2PNODE_PUBLISHED_PORTS=18800-18809
WORKDIR /project
CMD ["shell"]
