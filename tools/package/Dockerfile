# A node in a container, from the package (README.md).
ARG DEBIAN=12
FROM debian:${DEBIAN}-slim
COPY troupe.deb /tmp/
# The package makes a secret, which everyone who has the image would know.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends /tmp/troupe.deb \
 && rm -r /etc/troupe/secret /tmp/troupe.deb /var/lib/apt/lists/*
USER troupe
# It listens on the container's own addresses. TROUPE_RAFT_ADDRESS is the one at which the other nodes
# reach it, and stays in its log.
ENV TROUPE_CLIENT_ADDRESS=0.0.0.0:6371 \
    TROUPE_HTTP_ADDRESS=0.0.0.0:8371 \
    TROUPE_LISTEN_ADDRESS=0.0.0.0:7101 \
    TROUPE_SECRET_FILE=/run/secrets/troupe \
    TROUPE_CTL_SECRET_FILE=/run/secrets/troupe \
    TROUPE_DATA_DIR=/var/lib/troupe/data
VOLUME /var/lib/troupe
EXPOSE 6371 7101 8371
ENTRYPOINT ["troupe-node"]
