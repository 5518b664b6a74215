# Builds one image for each program. Run this in the root of a checkout:
#   docker build -f deploy/Dockerfile --target coordinator -t synod-coordinator .
# The other targets are worker-agent, registry and cli.

# Another base needs Node, npm, Debian's essential programs, and a user and group `node` with the id 1000.
ARG BASE_IMAGE=docker.io/library/node:26-bookworm-slim
# Another image needs a statically linked /bin/busybox.
ARG BUSYBOX_IMAGE=docker.io/library/busybox:1.37-musl

FROM ${BUSYBOX_IMAGE} AS busybox

FROM ${BASE_IMAGE} AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts
RUN for app in cli coordinator worker-agent registry; do node tools/build/bundle.mjs "$app" || exit 1; done

FROM ${BASE_IMAGE} AS base
LABEL org.opencontainers.image.licenses=Apache-2.0
# A new volume inherits its owner and mode from /data or /tls. Platforms such as OpenShift run an image as an arbitrary
# user in the group 0. That user is not in /etc/passwd, so the runtime sets its HOME to /.
RUN mkdir -p /data /tls /home/node /usr/local/bin \
  && chown 1000:0 /data /tls /home/node \
  && chmod 0770 /data /tls \
  && chmod g=u /home/node \
  && printf '%s\n' '#!/bin/sh' '[ "$HOME" != / ] || HOME=/home/node' 'exec node /opt/synod/cli/main.cjs "$@"' \
    > /usr/local/bin/synod \
  && chmod 0755 /usr/local/bin/synod
COPY LICENSE /opt/synod/
COPY --from=build /src/dist/apps/cli /opt/synod/cli

FROM base AS coordinator
COPY --from=build /src/dist/apps/coordinator /opt/synod/coordinator
# Users are numbers, because Kubernetes can't check a name against `runAsNonRoot`.
USER 1000:1000
ENV SYNOD_DATA=/data
VOLUME /data
EXPOSE 7401 7501
ENTRYPOINT ["node", "/opt/synod/coordinator/main.cjs"]

FROM base AS registry
COPY --from=build /src/dist/apps/registry /opt/synod/registry
USER 1000:1000
EXPOSE 7400
ENTRYPOINT ["node", "/opt/synod/registry/main.cjs"]

# Jobs run inside this container, so extend the image with the tools that they need.
FROM base AS worker-agent
COPY --from=build /src/dist/apps/worker-agent /opt/synod/worker-agent
COPY deploy/init.sh /opt/synod/
# Each job's pod gets a copy of BusyBox, so that its own image needs no shell.
COPY --from=busybox /bin/busybox /usr/local/bin/busybox
# The agent runs as root and its jobs as `node`, so that jobs can't read the agent's key.
RUN chown root:root /data /tls
ENV SYNOD_DATA=/data SYNOD_JOB_USER=node SYNOD_ALLOW_USERS=node
VOLUME /data
ENTRYPOINT ["sh", "/opt/synod/init.sh", "node", "/opt/synod/worker-agent/main.cjs"]

# The CLI image includes all programs, because `synod dev` and `synod cluster restore` start them.
FROM base AS cli
COPY --from=build /src/dist/apps /opt/synod
USER 1000:1000
WORKDIR /home/node
ENTRYPOINT ["synod"]
