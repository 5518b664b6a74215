# Builds one image for each program. Run this in the root of a checkout:
#   docker build -f deploy/Dockerfile --target coordinator -t synod-coordinator .
# The other targets are worker-agent, registry and cli.
FROM node:24-bookworm-slim AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts \
  && for app in cli coordinator worker-agent registry; do node tools/bundle.mjs "$app" || exit 1; done

FROM node:24-bookworm-slim AS base
LABEL org.opencontainers.image.licenses=Apache-2.0
# A new volume inherits its owner and mode from these directories.
RUN install -d -o node -g node -m 0700 /data /tls
COPY LICENSE /opt/synod/

FROM base AS coordinator
COPY --from=build /src/dist/apps/coordinator /opt/synod/coordinator
USER node
ENV SYNOD_DATA=/data
VOLUME /data
EXPOSE 7401 7501
ENTRYPOINT ["node", "/opt/synod/coordinator/main.cjs"]

FROM base AS registry
COPY --from=build /src/dist/apps/registry /opt/synod/registry
USER node
EXPOSE 7400
ENTRYPOINT ["node", "/opt/synod/registry/main.cjs"]

# Jobs run inside this container, so extend the image with the tools that they need.
# Run it with --init, which reaps the orphaned processes that jobs leave behind.
FROM base AS worker-agent
COPY --from=build /src/dist/apps/worker-agent /opt/synod/worker-agent
# The agent runs as root and its jobs as `node`, so that jobs can't read the agent's key.
RUN chown root:root /data /tls
ENV SYNOD_DATA=/data SYNOD_JOB_USER=node SYNOD_ALLOW_USERS=node
VOLUME /data
ENTRYPOINT ["node", "/opt/synod/worker-agent/main.cjs"]

# The CLI image includes all programs, because `synod dev` and `synod cluster restore` start them.
FROM base AS cli
COPY --from=build /src/dist/apps /opt/synod
USER node
WORKDIR /home/node
ENTRYPOINT ["node", "/opt/synod/cli/main.cjs"]
