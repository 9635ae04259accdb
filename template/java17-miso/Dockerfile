ARG BUILD_IMAGE=maven:3.10-eclipse-temurin-17
ARG RUNTIME_IMAGE=eclipse-temurin:17-jre
ARG WATCHDOG_IMAGE=ghcr.io/openfaas/of-watchdog:0.11.6

FROM ${WATCHDOG_IMAGE} AS watchdog

FROM ${BUILD_IMAGE} AS build
WORKDIR /build
ENV MAVEN_OPTS="-Dmaven.repo.local=/build/repository"
COPY repository repository
COPY function/pom.xml function/pom.xml
# Download the dependencies before copying the sources, so that this layer stays cached when the sources change.
RUN mvn -B -ntp -q -f function package dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=../app/lib
COPY . .
RUN mvn -B -ntp -q -f function package && cp -r function/target/classes app/function
RUN javac -encoding UTF-8 -d app/entrypoint -cp 'app/lib/*' entrypoint/*.java
# COPY and Maven keep file modes, which may exclude other users. Make the files readable for any user.
RUN chmod -R a+rX app

FROM ${RUNTIME_IMAGE}
COPY --from=watchdog /fwatchdog /usr/bin/fwatchdog
COPY --from=build /build/app /home/app
WORKDIR /home/app
USER 12000

ENV fprocess="java -Dfile.encoding=UTF-8 -XX:MaxRAMPercentage=70 -XX:+ExitOnOutOfMemoryError -cp function:entrypoint:lib/* io.miso.openfaas.Main"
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
