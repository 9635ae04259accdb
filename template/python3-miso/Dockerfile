ARG BUILD_IMAGE=python:3.15-slim
ARG RUNTIME_IMAGE=python:3.15-slim
ARG WATCHDOG_IMAGE=ghcr.io/openfaas/of-watchdog:0.11.6

FROM ${WATCHDOG_IMAGE} AS watchdog

FROM ${BUILD_IMAGE} AS build
WORKDIR /build
COPY packages packages
COPY requirements.txt requirements.txt
COPY function/requirements.txt function/requirements.txt
# Download the dependencies before copying the sources, so that this layer stays cached when the sources change.
RUN python3 -m pip install --no-cache-dir --target app/lib packages/*.whl -r requirements.txt -r function/requirements.txt
COPY . .
# COPY keeps file modes, and faas-cli creates the function's directory with mode 0700. Make the files readable for any user.
RUN cp -r index.py function app/ && python3 -m compileall -q app/index.py app/function && chmod -R a+rX app

FROM ${RUNTIME_IMAGE}
COPY --from=watchdog /fwatchdog /usr/bin/fwatchdog
COPY --from=build /build/app /home/app
WORKDIR /home/app
USER 12000

ENV fprocess="python3 index.py"
ENV PYTHONPATH="lib"
ENV PYTHONUNBUFFERED="1"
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
