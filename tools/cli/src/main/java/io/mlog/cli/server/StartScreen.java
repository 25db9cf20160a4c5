package io.mlog.cli.server;

import io.mlog.config.BoundListener;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConnectionRules;
import io.mlog.config.NodeConfig;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The text for the operator once the broker serves: its main properties, and commands to copy. */
final class StartScreen {
    private static final HostPort DEFAULT_CLIENT_ADDRESS = new HostPort("127.0.0.1", 9094);

    private StartScreen() {}

    static String text(
            String version,
            BrokerConfig config,
            String clusterId,
            HostPort clientAddress,
            List<BoundListener> listeners,
            Duration timeToReady,
            boolean hasContext) {

        return """
        mlog %s   node %s   cluster %s
          clients     %s   (JSON RPC, Kafka protocol, HTTP)%s%s
          raft        %s   (%s)
          security    %s
          data        %s
          durability  %s
          ready in    %d ms

        %s
        Ctrl-C stops the broker.
        """
                .formatted(
                        version,
                        config.node().nodeId(),
                        clusterId,
                        clientAddress,
                        config.network()
                                .advertisedClientAddress()
                                .map(told -> ", advertised as " + told)
                                .orElse(""),
                        others(listeners),
                        config.node().raftAddress(),
                        sealing(config.node()),
                        security(config.security()),
                        config.storage().dataDir().toAbsolutePath(),
                        durability(config.storage().flush()),
                        timeToReady.toMillis(),
                        commands(config.security(), reachable(clientAddress), hasContext));
    }

    /** One line for each further port, after a line break. */
    private static String others(List<BoundListener> listeners) {
        StringBuilder lines = new StringBuilder();
        for (BoundListener listener : listeners) {
            if (listener.isGossipPort()) {
                lines.append(
                        "\n              %s   (the same, and gossip)"
                                .formatted(listener.address()));
            } else if (!listener.isClientPort()) {
                lines.append(
                        "\n              %s   (listener %s, %s), advertised as %s"
                                .formatted(
                                        listener.address(),
                                        listener.name(),
                                        listener.protocol(),
                                        listener.advertised()));
            }
        }
        return lines.toString();
    }

    private static String commands(SecurityConfig security, HostPort address, boolean hasContext) {
        ConnectionRules rules = security.clientPort();
        if (rules.requiresTls() || rules.login() == Demand.REQUIRED) {
            return
"""
Try it in another terminal. DIR is the directory created by 'mlog security init':
  export MLOG_CLIENT_CONFIG=DIR/clients/admin/client.conf
  echo hello | mlog produce hello
  mlog consume hello
  kcat -F DIR/clients/admin/librdkafka.conf -C -t hello -e
Web console: %s://%s/
"""
                    .formatted(rules.tls() != Demand.OFF ? "https" : "http", address);
        }
        // A selected context would send the commands to another cluster.
        String addrs =
                address.equals(DEFAULT_CLIENT_ADDRESS) && !hasContext ? "" : " -b " + address;
        return
"""
Try it in another terminal:
  echo hello | mlog produce hello%s
  mlog consume hello%s
Or use a Kafka client:
  echo hello | kcat -P -b %s -t hello
  kcat -C -b %s -t hello -e
Web console: http://%s/
"""
                .formatted(addrs, addrs, address, address, address);
    }

    private static String sealing(NodeConfig node) {
        if (node.clusterKeys().isEmpty()) {
            return "plaintext: no cluster-key";
        }
        return node.sealingOptional() ? "encryption optional" : "encrypted with the cluster-key";
    }

    private static String security(SecurityConfig security) {
        if (security.isOff()) {
            return "none: any client that can connect has full access";
        }
        ConnectionRules rules = security.clientPort();
        String tls =
                rules.tls() == Demand.OFF
                        ? "off"
                        : word(rules.tls())
                                + ", client certificates "
                                + word(rules.clientCertificates());
        return "TLS %s, authentication %s, ACLs %s"
                .formatted(tls, word(rules.login()), word(security.acls()));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** The warning for a data directory that the operating system may empty. */
    static Optional<String> temporaryDataDirectory(Path dataDir) {
        Path absolute = dataDir.toAbsolutePath().normalize();
        return List.of("/tmp", "/var/tmp", "/dev/shm", System.getProperty("java.io.tmpdir"))
                .stream()
                .filter(absolute::startsWith)
                .findFirst()
                .map(temporary ->
                        "the data directory %s is under %s, which the operating system may clear on reboot: set --data-dir to a permanent location"
                                .formatted(absolute, temporary));
    }

    private static String durability(Durability flush) {
        return switch (flush) {
            case GROUP -> "flush=group: acks=all is acknowledged once it is fsynced";
            case OS ->
                    "flush=os: acknowledged records survive a process crash, NOT a power"
                            + " failure";
        };
    }

    /** On this machine a listener on every interface is reached at the loopback address. */
    private static HostPort reachable(HostPort listening) {
        return switch (listening.host()) {
            case "0.0.0.0" -> new HostPort("127.0.0.1", listening.port());
            case "::", "0:0:0:0:0:0:0:0" -> new HostPort("::1", listening.port());
            default -> listening;
        };
    }
}
