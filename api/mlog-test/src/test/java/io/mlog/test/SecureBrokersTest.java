package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SecureBrokersTest {
    @Test
    void aClusterKeepsItsUsersAndAclsWhenALeaderDies() throws Exception {
        try (MlogCluster kafka =
                MlogBroker.with()
                        .tls()
                        .topic("team-a")
                        .topic("team-b")
                        .user("alice", "a \"quoted\" \\ one")
                        .acl("allow alice write topic team-*")
                        .acl("deny * write topic team-b")
                        .acl("allow CN=shop write topic team-a")
                        .startCluster(3)) {
            assertThat(write(kafka.clientSettings("CN=shop"), "team-a")).isZero();
            kafka.awaitInSync();
            kafka.leaderOf("team-a", 0).kill();

            assertThat(write(kafka.clientSettings("alice"), "team-a")).isOne();
            assertThatThrownBy(() -> write(kafka.clientSettings("alice"), "team-b"))
                    .hasRootCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(write(kafka.clientSettings(), "team-b")).isZero();
        }
    }

    @Test
    void usersNeedNeitherTlsNorAclsAndOutliveARestart() throws Exception {
        try (MlogBroker kafka = MlogBroker.with().user("alice", "right").start()) {
            kafka.restart();

            assertThat(write(plain(kafka, "right"), "orders")).isZero();
            assertThatThrownBy(() -> write(plain(kafka, "wrong"), "orders"))
                    .hasRootCauseInstanceOf(SaslAuthenticationException.class);
            assertThatThrownBy(() -> kafka.clientSettings("bob"))
                    .hasMessageContaining("[admin, alice]");
            assertThatThrownBy(() -> kafka.clientSettings("CN=bob"))
                    .hasMessageContaining("requires TLS: start the brokers with tls");
        }
    }

    @Test
    void tlsNeedsNoUsers() throws Exception {
        try (MlogBroker kafka = MlogBroker.with().tls().start()) {
            assertThat(kafka.clientSettings()).containsEntry("security.protocol", "SSL");
            assertThat(write(kafka.clientSettings(), "orders")).isZero();
        }
    }

    @Test
    void aMistakeIsRefusedWithItsRemedy() {
        Map.of(
                        "expected allow or deny",
                        MlogBroker.with().acl("alice may read"),
                        "unknown ACL operation 'fly'",
                        MlogBroker.with().acl("allow alice fly cluster"),
                        "empty password",
                        MlogBroker.with().user("alice", ""),
                        "reserved",
                        MlogBroker.with().user("mlog-node", "x"))
                .forEach((remedy, broker) ->
                        assertThatThrownBy(broker::start)
                                .isInstanceOf(IllegalArgumentException.class)
                                .hasMessageContaining(remedy));
    }

    private static Map<String, Object> plain(MlogBroker kafka, String password) {
        Map<String, Object> settings = kafka.clientSettings();
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=alice password="
                        + password
                        + ";");
        return settings;
    }

    private static long write(Map<String, Object> settings, String topic) throws Exception {
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, "an apple")).get().offset();
        }
    }
}
