# Builds Ridgeline from the sources, and an image with it: docker build -t ridgeline .
ARG JDK=eclipse-temurin:25-jdk-noble
ARG JRE=eclipse-temurin:25-jre-noble

FROM $JDK AS build
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends maven
WORKDIR /build
COPY . .
# The build context has no .git, so the programs show a commit only if this argument names it.
ARG COMMIT=unknown
RUN --mount=type=cache,target=/root/.m2/repository ./mvnw -B -ntp clean package -Pdist -Dquick "-Dgit.commit.id=$COMMIT"

FROM $JRE AS distribution
COPY --from=build /build/dist/target/ridgeline-*.tar.gz /tmp/
# The lines from here on are the same in server/src/main/docker/Dockerfile.jvm.
ARG CACHES=wait
RUN mkdir /opt/ridgeline \
    && tar -xzf /tmp/ridgeline-*.tar.gz -C /opt/ridgeline --strip-components=1 \
    # An image needs no sources.
    && rm -r /opt/ridgeline/adapters /opt/ridgeline/api /opt/ridgeline/examples \
    # Creates the caches for this JVM.
    && RIDGELINE_CACHES=$CACHES /opt/ridgeline/bin/ridgeline --version
COPY server/src/main/docker/healthcheck /opt/ridgeline/bin/

FROM $JRE
COPY --from=distribution /opt/ridgeline /opt/ridgeline
RUN mkdir -m 700 /data && chown 10001:10001 /data
ENV PATH="/opt/ridgeline/bin:$PATH" RIDGELINE_DATA=/data RIDGELINE_HOST=0.0.0.0
WORKDIR /opt/ridgeline
USER 10001:10001
VOLUME /data
EXPOSE 8080 9000 4001 4002/udp
HEALTHCHECK --start-period=1m CMD ["healthcheck"]
ENTRYPOINT ["ridgeline"]
CMD ["start"]
LABEL org.opencontainers.image.title="Ridgeline" \
      org.opencontainers.image.description="A distributed event store" \
      org.opencontainers.image.licenses="Apache-2.0"
