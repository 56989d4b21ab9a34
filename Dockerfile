# The image of every program: a Node, and the bundles that `make build` writes to dist/. `make image` does both.
# BASE has /usr/local/bin/node and glibc. `make image` builds it from the Node that src/tools/release/pins.json pins by hash, and a few of
# Debian's libraries. It has no shell, so only COPY is used here.
ARG BASE
FROM ${BASE}
ENV NODE_ENV=production ZOO_CONF_DIR=/conf PATH=/app/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY dist/ /app/
USER 65532:65532
# As in ZooKeeper's official image. Compose keeps the anonymous volumes of a service only if its new image declares them too.
VOLUME ["/data", "/datalog"]
EXPOSE 2181 2888 3888 8080
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m CMD ["node", "/app/zabkeeper.mjs", "health"]
ENTRYPOINT ["node", "/app/zabkeeper.mjs"]
