package io.mlog.systemtests.clients;

import java.util.Map;

/**
 * The ways to a secure broker, each from the files of a client that {@code mlog security} has made.
 */
enum SecureWay {
    TLS("TLS", "ANONYMOUS", ""),
    MUTUAL("mutual TLS", "CN=shop", ""),
    SCRAM_256("SCRAM-SHA-256", "alice", "SCRAM-SHA-256"),
    SCRAM_512("SCRAM-SHA-512", "alice", "SCRAM-SHA-512"),
    PLAIN("PLAIN", "alice", "PLAIN");

    final String title;
    final String user;

    /** Empty without SASL. */
    final String mechanism;

    SecureWay(String title, String user, String mechanism) {
        this.title = title;
        this.user = user;
        this.mechanism = mechanism;
    }

    /** The client whose files it begins with. */
    String client() {
        return this == MUTUAL ? "shop" : "alice";
    }

    /** What differs from those files, for Kafka's Java client and librdkafka alike. */
    Map<String, String> changes() {
        return switch (this) {
            case TLS -> Map.of("security.protocol", "SSL");
            case MUTUAL, SCRAM_256 -> Map.of();
            case SCRAM_512, PLAIN -> Map.of("sasl.mechanism", mechanism);
        };
    }
}
