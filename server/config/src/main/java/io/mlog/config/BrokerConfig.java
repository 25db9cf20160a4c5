package io.mlog.config;

import io.mlog.core.metadata.balance.BalancePolicy;
import io.mlog.core.transaction.TransactionLimits;
import io.mlog.model.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The checked configuration of a broker. It has one record for each component, so that each
 * component takes only its own. Immutable.
 *
 * @param settings the same values by name, with the source of each, for listings
 */
public record BrokerConfig(
        NodeConfig node,
        NetworkConfig network,
        StorageConfig storage,
        ReplicationConfig replication,
        BalancePolicy balance,
        TopicDefaults topics,
        GroupConfig groups,
        TransactionLimits transactions,
        SecurityConfig security,
        LogLevel logLevel,
        LogFormat logFormat,
        SettingValues settings) {
    public BrokerConfig {
        requireOwnPort(network.clientAddress(), node.raftAddress());
        requireOwnPorts(network, node);
    }

    /**
     * Reads the configuration of a process.
     *
     * @param words its command line
     * @param environment its variables
     * @throws ConfigRefusedException with one line for the operator
     */
    public static BrokerConfig read(List<String> words, Map<String, String> environment) {
        return read(words, environment, Map.of());
    }

    /**
     * The same, for an environment with translated variables.
     *
     * @param newVariables the original names of those that release 0.2.0 ignored
     */
    public static BrokerConfig read(
            List<String> words,
            Map<String, String> environment,
            Map<Setting<?>, String> newVariables) {
        FlagWords flags = FlagWords.parse(words);
        Optional<String> file =
                flags.configFile().map(Quotes::without).or(new Variables(environment)::configFile);
        SettingValues values =
                SettingValues.resolve(
                        flags,
                        environment,
                        file.map(name -> ConfigFile.read(Path.of(name)))
                                .orElseGet(ConfigFile::empty),
                        newVariables);
        TieringDefaults.requireWithinRetention(values, TieringDefaults.ALL);
        return from(values);
    }

    /** The configuration from these flags alone: for tests and for brokers inside a JVM. */
    public static BrokerConfig ofFlags(String... words) {
        return read(List.of(words), Map.of());
    }

    /**
     * The same with another value of one setting.
     *
     * @throws ConfigRefusedException for a value that is not allowed, or not beside the others
     */
    BrokerConfig with(Setting<?> setting, String text, SettingValues.Source source) {
        BrokerConfig changed = from(settings.with(setting, text, source), network.maxFrameBytes());
        if (setting.equals(Settings.MAX_MESSAGE_BYTES)) {
            requireRoomForBatch(network.maxFrameBytes(), changed.topics.maxMessageBytes());
        }
        return changed;
    }

    /** The same with further sentences for {@link SettingValues#ignored()}. */
    public BrokerConfig withIgnored(List<String> sentences) {
        return sentences.isEmpty() ? this : from(settings.withIgnored(sentences));
    }

    static BrokerConfig from(SettingValues values) {
        return from(values, NetworkConfig.frameBytes(values));
    }

    private static BrokerConfig from(SettingValues values, int frameBytes) {
        NodeConfig node = NodeConfig.from(values);
        requireAddressForOthers(node);
        requireNoQuotedDirectory(values);
        StorageConfig.requireOneDirectory(values.of(Settings.DATA_DIR));
        BucketConfig.requireComplete(values);
        TieringDefaults.requireStore(values);
        NetworkConfig network = NetworkConfig.from(values, frameBytes);
        return new BrokerConfig(
                node,
                network,
                StorageConfig.from(values),
                ReplicationConfig.from(values),
                BalanceSettings.policyFrom(values),
                TopicDefaults.from(values),
                GroupConfig.from(values),
                new TransactionLimits(
                        values.intOf(Settings.TRANSACTION_MAX_TIMEOUT_MS),
                        values.of(Settings.TRANSACTIONAL_ID_EXPIRATION_MS)),
                SecurityConfig.from(values, network.listeners()),
                values.of(Settings.LOG_LEVEL),
                values.of(Settings.LOG_FORMAT),
                values);
    }

    /**
     * A directory whose name has the quotes may be where an earlier build kept the data: which of
     * the two is meant only the operator knows.
     */
    private static void requireNoQuotedDirectory(SettingValues values) {
        Optional<Path> quoted = values.quotedTextOf(Settings.DATA_DIR).map(Path::of);
        if (quoted.filter(Files::isDirectory).isPresent()) {
            Path meant = values.of(Settings.DATA_DIR);
            throw new ConfigRefusedException(
                    "data-dir %s is read as %s, but a directory %s with the quotes in its name also exists, as created by mlog 0.1.0: move its contents to %s, or remove it"
                            .formatted(quoted.get(), meant, quoted.get().toAbsolutePath(), meant));
        }
    }

    /** Other nodes cannot connect to a wildcard address. */
    private static void requireAddressForOthers(NodeConfig node) {
        boolean everywhere =
                HostPort.isEveryAddress(node.gossipAddress().host())
                        || HostPort.isEveryAddress(node.raftAddress().host());
        if (everywhere && !node.peers().isEmpty() && node.advertisedHost().isEmpty()) {
            throw new ConfigRefusedException(
                    "bind-addr %s and raft-addr %s are wildcard addresses, which the peers %s cannot connect to: set advertise-addr to the host name or IP address of this broker"
                            .formatted(node.gossipAddress(), node.raftAddress(), node.peers()));
        }
    }

    /** The limit on requests is fixed while the broker runs. */
    private static void requireRoomForBatch(int frameBytes, int batchBytes) {
        if (Math.min(batchBytes, NetworkConfig.UNLIMITED_FRAME_BYTES) > frameBytes) {
            throw new ConfigRefusedException(
                    "max-message-bytes %d does not fit into a request of max-frame-bytes %d: restart the broker with a higher max-frame-bytes first"
                            .formatted(batchBytes, frameBytes));
        }
    }

    /** A listener may share the gossip port if its socket receives all gossip connections. */
    private static void requireOwnPorts(NetworkConfig network, NodeConfig node) {
        Map<String, HostPort> taken = new LinkedHashMap<>();
        taken.put(Settings.RPC_PORT.name(), network.clientAddress());
        taken.put(Settings.RAFT_ADDR.name(), node.raftAddress());
        for (NamedListener listener : network.listeners()) {
            HostPort address = listener.address();
            taken.forEach((owner, other) -> {
                if (NamedListener.overlap(address, other)) {
                    throw new ConfigRefusedException(
                            "the listener %s and %s use the same port: choose another port for one of them"
                                    .formatted(listener, owner));
                }
            });
            if (NamedListener.overlap(address, node.gossipAddress())
                    && HostPort.isEveryAddress(node.gossipAddress().host())
                    && !HostPort.isEveryAddress(address.host())) {
                throw new ConfigRefusedException(
                        "the listener %s uses the port of bind-addr %s on fewer interfaces: use the same host in both, or different ports"
                                .formatted(listener, node.gossipAddress()));
            }
            taken.put("the listener " + listener, address);
        }
    }

    private static void requireOwnPort(HostPort clients, HostPort raft) {
        if (clients.port() != 0 && clients.equals(raft)) {
            throw new ConfigRefusedException(
                    "rpc-port %d and raft-addr %s use the same port: choose different ports"
                            .formatted(clients.port(), raft));
        }
    }
}
