# A cluster of three brokers for evaluation. The brokers advertise 127.0.0.1:9094, 9097 and 9100 to clients on the
# host, and connect to each other by host name.
# There is no cluster key, TLS or authentication, so the ports are published on loopback only. For a secure setup, see
# docs/operations/containers.md.
name: mlog

x-broker: &broker
  image: mlog
  build:
    context: ..
    dockerfile: infra/Dockerfile
    args:
      BASE: ${BASE:-debian:stable-slim}
  stop_grace_period: 30s

services:
  node1:
    <<: *broker
    hostname: node1
    environment: {MLOG_RPC_PORT: 9094}
    command: server --insecure --node-id node-1
      --advertise-addr node1 --advertise-client-addr 127.0.0.1:9094
      --bootstrap-expect 3 --peer node1:9092 --peer node2:9092 --peer node3:9092
    ports: ["127.0.0.1:9094:9094"]
    volumes: ["node1:/var/lib/mlog"]
  node2:
    <<: *broker
    hostname: node2
    environment: {MLOG_RPC_PORT: 9097}
    command: server --insecure --node-id node-2
      --advertise-addr node2 --advertise-client-addr 127.0.0.1:9097
      --bootstrap-expect 3 --peer node1:9092 --peer node2:9092 --peer node3:9092
    ports: ["127.0.0.1:9097:9097"]
    volumes: ["node2:/var/lib/mlog"]
  node3:
    <<: *broker
    hostname: node3
    environment: {MLOG_RPC_PORT: 9100}
    command: server --insecure --node-id node-3
      --advertise-addr node3 --advertise-client-addr 127.0.0.1:9100
      --bootstrap-expect 3 --peer node1:9092 --peer node2:9092 --peer node3:9092
    ports: ["127.0.0.1:9100:9100"]
    volumes: ["node3:/var/lib/mlog"]

volumes:
  node1:
  node2:
  node3:
