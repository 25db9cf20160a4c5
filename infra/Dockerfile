# The broker image. The distribution includes a Java runtime, so the base image needs only glibc and bash.
# To build it in a checkout, run `make dist` and then `docker build -t mlog -f infra/Dockerfile .`.
# `make cluster-up` builds the image and starts a cluster with Compose.
ARG BASE=debian:stable-slim
FROM ${BASE}

RUN groupadd --gid 9094 mlog \
 && useradd --uid 9094 --gid mlog --home-dir /var/lib/mlog --no-create-home --shell /usr/sbin/nologin mlog \
 && install -d -o mlog -g root -m 775 /var/lib/mlog /var/lib/kafka /var/lib/kafka/data
# The Java runtime has no trust store of its own, and uses the system's.
RUN [ -e /etc/ssl/certs/ca-certificates.crt ] || ! command -v apt-get \
 || { apt-get update && apt-get install -y --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists; }

WORKDIR /opt/mlog
COPY target/mlog ./
COPY infra/image/entrypoint /usr/local/bin/entrypoint
COPY infra/image/is-ready /usr/local/bin/is-ready
COPY infra/image/run-as-kafka /etc/kafka/docker/run
COPY infra/image/run-as-kafka /etc/confluent/docker/run
RUN chmod 755 /usr/local/bin/entrypoint /usr/local/bin/is-ready /etc/kafka/docker/run /etc/confluent/docker/run
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 9094

# The data directory is a volume, so that records outlive the container.
VOLUME /var/lib/mlog

# The ports are for gossip and clients (9092), Raft (9093) and clients (9094). The broker listens on all interfaces, so a
# new cluster requires either the files from `mlog security init` or MLOG_INSECURE=true.
ENV MLOG_DATA_DIR=/var/lib/mlog MLOG_BIND_ADDR=0.0.0.0:9092 MLOG_RAFT_ADDR=0.0.0.0:9093 MLOG_RPC_PORT=9094
EXPOSE 9092 9093 9094
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD /usr/local/bin/is-ready

# The launcher execs the JVM, so that the JVM receives the signal from `docker stop`.
ENTRYPOINT ["/usr/local/bin/entrypoint"]
CMD ["server"]
