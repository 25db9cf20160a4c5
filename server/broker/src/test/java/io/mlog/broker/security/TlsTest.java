package io.mlog.broker.security;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.fixtures.LogLines;
import io.mlog.protocol.InitProducer;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.RpcResponse;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS on the one port. */
@Tag("long")
final class TlsTest {
    private static final ListTopics.Request LIST = new ListTopics.Request();

    @TempDir Path folder;

    @Test
    void oneOptionalPortServesBothKindsOfConnection() throws Exception {
        try (var broker = new SecuredBroker(folder);
                Wire plain = broker.plain();
                Wire tls = broker.tls();
                HttpClient http =
                        HttpClient.newBuilder()
                                .sslContext(SelfSigned.named("broker").trustedBy())
                                .build()) {
            assertThat(plain.ask(LIST))
                    .isInstanceOf(ListTopics.Response.class)
                    .isEqualTo(tls.ask(LIST));
            assertThat(broker.admin().describeCluster().clusterId().get())
                    .isEqualTo(broker.server.clusterId());
            HttpRequest metrics =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "https://"
                                                    + broker.server.clientAddress()
                                                    + "/metrics"))
                            .build();
            assertThat(http.send(metrics, HttpResponse.BodyHandlers.ofString()).body())
                    .contains(
                            "mlog_tls_expiry_timestamp_seconds{setting=\"tls-certificate\"} "
                                    + (double)
                                            SelfSigned.named("broker")
                                                    .certificate()
                                                    .getNotAfter()
                                                    .toInstant()
                                                    .getEpochSecond());
        }
    }

    @Test
    void whereItIsRequiredAPlainClientIsToldSoAndCannotLogIn() throws Exception {
        try (var broker = new SecuredBroker(folder, "tls=required", "plain-without-tls=true");
                Wire json = broker.plain();
                Wire kafka = broker.plain()) {
            assertThat(json.ask(LIST)).asString().contains("tls=required");
            assertThat(json.authenticate("PLAIN", "\0admin\0" + SecuredBroker.password("admin")))
                    .asString()
                    .contains("tls=required");
            assertThatThrownBy(() -> kafka.ask(new MetadataRequestData(), 9))
                    .isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aCertificateLogsInUnderItsSubject() throws Exception {
        try (var broker = new SecuredBroker(folder, "login=required", "acls=on");
                Wire with = broker.tls(SelfSigned.named("client"));
                Wire without = broker.tls()) {
            assertThat(with.ask(new InitProducer.Request()))
                    .asString()
                    .contains("User:CN=client,O=tests is not allowed");
            assertThat(without.ask(LIST)).asString().contains("authentication is required");
        }
    }

    @Test
    void whereOneIsRequiredNoOtherClientGetsIn() throws Exception {
        SelfSigned client = SelfSigned.named("client");
        SelfSigned other = SelfSigned.named("broker");
        try (var broker =
                        new SecuredBroker(
                                folder, "tls=required", "tls-client-certificates=required");
                Wire none = broker.tls();
                Wire unknown = broker.tls(other);
                Wire stolen = broker.tls(new SelfSigned(client.certificate(), other.key()));
                Wire right = broker.tls(client)) {
            for (Wire wrong : List.of(none, unknown, stolen)) {
                assertThatThrownBy(() -> wrong.ask(LIST)).isInstanceOf(IOException.class);
            }
            assertThat(right.ask(LIST)).isInstanceOf(ListTopics.Response.class);
            eventually(
                    "an audit line",
                    () -> broker.audit.lines().toString().contains("TLS handshake"));
        }
    }

    @Test
    void handshakesThatNeverEndAreClosedWhileOthersAreServed() throws Exception {
        List<Wire> stuck = new ArrayList<>();
        try (var broker = new SecuredBroker(folder, "connections-max-idle-ms=3000")) {
            for (int i = 0; i < 100; i++) {
                stuck.add(broker.plain());
                stuck.getLast().write(new byte[] {0x16, 3, 1, 0x10, 0, 1});
            }
            assertThat(broker.admin().listTopics().names().get()).isEmpty();
            for (Wire each : stuck) {
                each.awaitClosed();
            }
        } finally {
            for (Wire each : stuck) {
                each.close();
            }
        }
    }

    @Test
    void newConnectionsGetAReplacedCertificateAndOldOnesGoOn() throws Exception {
        SelfSigned next = SelfSigned.named("client");
        try (var broker = new SecuredBroker(folder);
                Wire old = broker.tls();
                var log = LogLines.of(Certificates.class)) {
            RpcResponse before = old.ask(LIST);
            Files.writeString(folder.resolve("broker.pem"), next.certificatePem());
            Files.writeString(folder.resolve("broker.key"), next.keyPem());
            eventually(
                    "the new one is read",
                    () -> log.lines().toString().contains("use the certificate of CN=client"));
            try (Wire fresh = broker.tls(next.trustedBy())) {
                assertThat(fresh.ask(LIST)).isEqualTo(before).isEqualTo(old.ask(LIST));
            }
        }
    }

    @Test
    void longAnswersArriveWholeAndInOrder() throws Exception {
        byte[] value = new byte[700_001];
        new Random(1).nextBytes(value);
        try (var broker = new SecuredBroker(folder);
                var producer = broker.producer("admin", Map.of());
                Wire wire = broker.tls()) {
            for (int i = 0; i < 12; i++) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
            List<RequestHeader> asked = new ArrayList<>();
            for (long offset = 0; offset < 3; offset++) {
                asked.add(
                        wire.send(
                                KafkaSamples.of(ApiKeys.FETCH, 4, Map.of("fetch_offset", offset)),
                                4));
            }
            for (int offset = 0; offset < 3; offset++) {
                var answer = (FetchResponseData) wire.receive(asked.get(offset)).data();
                assertThat(
                                FetchResponse.recordsOrFail(
                                                answer.responses()
                                                        .getFirst()
                                                        .partitions()
                                                        .getFirst())
                                        .records())
                        .hasSize(12 - offset)
                        .allMatch(record -> record.value().equals(ByteBuffer.wrap(value)));
            }
        }
    }
}
