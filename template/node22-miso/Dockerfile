ARG RUNTIME_IMAGE=node:26-slim
ARG WATCHDOG_IMAGE=ghcr.io/openfaas/of-watchdog:0.11.6

FROM ${WATCHDOG_IMAGE} AS watchdog

FROM ${RUNTIME_IMAGE}
COPY --from=watchdog /fwatchdog /usr/bin/fwatchdog
WORKDIR /home/app
COPY packages packages
COPY function/package*.json function/
# Download the dependencies before copying the sources, so that this layer stays cached when the sources change.
RUN npm install --prefix function --omit=dev --no-audit --no-fund
COPY . .
# COPY keeps file modes, and faas-cli creates the function's directory with mode 0700. Make the files readable for any user.
RUN find . -name node_modules -prune -o ! -type l -exec chmod a+rX {} +
USER 12000

ENV NODE_ENV="production"
ENV fprocess="node entrypoint/main.js"
ENV mode="http"
ENV upstream_url="http://127.0.0.1:8082"
# The function creates the lock file itself, once it accepts requests.
ENV suppress_lock="true"
# Shutdown takes up to healthcheck_interval + write_timeout + 3 s. Keep the sum below the pod's grace period (30 s by default).
ENV healthcheck_interval="5s"
ENV exec_timeout="20s"
ENV read_timeout="20s"
ENV write_timeout="21s"
ENV MISO_HOST_IP="miso-node.miso.svc.cluster.local"

EXPOSE 8080
HEALTHCHECK --interval=5s CMD [ -e /tmp/.lock ]
CMD ["fwatchdog"]
