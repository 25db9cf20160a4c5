package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.net.GossipPort;
import io.mlog.config.BrokerConfig;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the gossip port serves clients. No port is bound. */
final class BrokerPortsTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, auto, mlog-Zq3v0kXo1bT5sLmWw, 9092",
        "0.0.0.0,   auto, mlog-9092kXo1bT5sLmWwA, 9092",
        "0.0.0.0,   auto, mlog-Zq3v0kXo1bT5sLmWw, 0",
        "0.0.0.0,   auto, 5Hd2xZq3v0kXo1bT5sLmWw, 0",
        "0.0.0.0,   on,   5Hd2xZq3v0kXo1bT5sLmWw, 9092",
        "127.0.0.1, off,  mlog-9092kXo1bT5sLmWwA, 0"
    })
    void anUpgradedClusterBeyondLoopbackMustOptIn(
            String host, String mode, String clusterId, int registered) {
        BrokerConfig config =
                BrokerConfig.ofFlags(
                        "--bind-addr=" + host + ":9092", "--clients-on-gossip-port=" + mode);
        GossipPort gossip = new GossipPort(config.node().gossipAddress());
        BrokerPorts.prepare(config, Optional.of(gossip));
        BrokerPorts ports = new BrokerPorts(config, Optional.of(gossip), _ -> 9092);

        ports.belongTo(clusterId);

        assertThat(gossip.servesClients()).isEqualTo(registered != 0);
        assertThat(ports.registeredGossipPort()).isEqualTo(registered);
    }
}
