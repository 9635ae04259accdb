# Builds the image with Docker:
#   docker build -t miso-node -f deploy/image/Dockerfile .
# deploy/image/build creates the same image without Docker. It reads the settings at the end of this file, so keep one per line.

# Must provide Maven, a JDK 25 and glibc.
ARG BUILD_IMAGE=docker.io/library/maven:3.10-eclipse-temurin-25
# By default, glibc, libstdc++ and chown are copied from BUILD_IMAGE. Your own base image must provide them; set SYSTEM=none with it.
ARG BASE_IMAGE=scratch

FROM ${BUILD_IMAGE} AS build
COPY . /source
RUN cd /source && mvn -B -ntp -q -Plaunch -pl dist -am package && deploy/image/assemble dist/target/miso-*.tar.gz /image

FROM ${BASE_IMAGE}
ARG SYSTEM=system
COPY --from=build /image/${SYSTEM} /
COPY --from=build /image/opt/miso/java /opt/miso/java
COPY --from=build /image/opt/miso/lib /opt/miso/lib
COPY --from=build /image/opt/miso/app /opt/miso/app
COPY --from=build --chown=10001:10001 /image/var/lib /var/lib

LABEL org.opencontainers.image.title="MISO node"
LABEL org.opencontainers.image.licenses="Apache-2.0"
ENV PATH=/opt/miso/java/bin:/usr/bin:/bin
ENV LC_ALL=C.UTF-8
# Otherwise glibc creates eight arenas per core of the host, and each keeps the memory that it once used.
ENV MALLOC_ARENA_MAX=1
ENV MISO_DATA_DIR=/var/lib/miso
ENV MISO_GRPC_HOST=0.0.0.0
ENV MISO_DIRECT_PORT=5004
ENV MISO_REDIS_HOST=0.0.0.0
WORKDIR /opt/miso/app
USER 10001:10001
VOLUME ["/var/lib/miso"]
EXPOSE 5001 5004 8558
ENTRYPOINT ["/opt/miso/java/bin/java", "@/opt/miso/app/miso"]
CMD ["node"]
