package io.mlog.broker.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The settings that describe the cluster, and not one broker or its machine. */
public final class ClusterWideSettings {
    private static final List<Setting<?>> MUST_MATCH =
            named(
                    "auto-create-topics",
                    "default-partitions",
                    "keep-unknown-configs",
                    "max-message-bytes",
                    "segment-bytes",
                    "segment-ms",
                    "flush",
                    "retention-ms",
                    "retention-bytes",
                    "local-retention-ms",
                    "local-retention-bytes",
                    "remote-storage-default",
                    "remote-store",
                    "remote-upload-ms",
                    "remote-delete-delay-ms",
                    "isr-lag-threshold",
                    "isr-lag-time",
                    "election-wait-ms",
                    "max-metadata-version",
                    "offsets-replicas",
                    "offsets-retention-minutes",
                    "group-min-session-timeout-ms",
                    "group-max-session-timeout-ms",
                    "group-initial-rebalance-delay-ms",
                    "group-consumer-heartbeat-interval-ms",
                    "producer-id-expiration-ms",
                    "transaction-max-timeout-ms",
                    "transactional-id-expiration-ms",
                    "schema-registry",
                    "schemas-topic",
                    "dead-letter-topic-prefix",
                    "dead-letter-auto-create",
                    "acls",
                    "principal-mapping-rules",
                    "oauth-principal-claim",
                    "oauth-issuer",
                    "oauth-audience",
                    "balance",
                    "balance-offline-ms",
                    "balance-settle-ms",
                    "balance-disk-percent");

    /** A new broker needs these too, but brokers may have good reasons to differ in them. */
    private static final List<Setting<?>> MAY_DIFFER =
            named(
                    "remote-endpoint",
                    "remote-region",
                    "remote-credentials",
                    "remote-access-key",
                    "remote-secret-key",
                    "index-interval-bytes",
                    "flush-interval-ms",
                    "retention-check-interval-ms",
                    "compaction-check-interval-ms",
                    "max-frame-bytes",
                    "fetch-max-bytes",
                    "login-lifetime-ms",
                    "tls-client-certificates",
                    "console",
                    "http-api",
                    "http-origins",
                    "metrics-token");

    private static final List<Setting<?>> FILES =
            named("remote-ca", "remote-secret-key-file", "oauth-keys", "oauth-ca");

    private ClusterWideSettings() {}

    /** The settings that should be equal on all brokers. None of them is a secret. */
    public static List<Setting<?>> mustMatch() {
        return MUST_MATCH;
    }

    /** The entries that a new broker takes over from this file, as written, including secrets. */
    public static Map<Setting<?>, String> entriesOf(ConfigFile file) {
        Map<Setting<?>, String> entries = new LinkedHashMap<>();
        for (List<Setting<?>> group : List.of(MUST_MATCH, MAY_DIFFER, FILES)) {
            group.forEach(setting ->
                    file.entry(setting)
                            .ifPresent(entry ->
                                    entries.put(
                                            setting,
                                            FILES.contains(setting)
                                                    ? Quotes.without(entry.text())
                                                    : entry.text())));
        }
        return entries;
    }

    /** Whether the value may be the path of a file, relative to the configuration file. */
    public static boolean namesFile(Setting<?> setting) {
        return FILES.contains(setting);
    }

    private static List<Setting<?>> named(String... names) {
        return Stream.of(names)
                .<Setting<?>>map(name -> Settings.named(name).orElseThrow())
                .toList();
    }
}
