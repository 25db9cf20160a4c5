package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.Authenticate;
import io.mlog.protocol.ListTopics;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Quotas, set by Kafka's admin client, on real connections. Times are only lower bounds, which no
 * slow machine breaks.
 */
@Tag("long")
final class QuotaTest {
    private static final ClientQuotaEntity EVERY_CLIENT =
            new ClientQuotaEntity(Collections.singletonMap("client-id", null));
    private static final ClientQuotaEntity ANONYMOUS =
            new ClientQuotaEntity(Map.of("user", "ANONYMOUS"));
    private static final Map<String, Object> LARGE =
            Map.of(
                    "transactional_id",
                    Optional.empty(),
                    "records",
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord(new byte[15_000])));
    private static final Duration PAUSE = Duration.ofMillis(490);

    private SecuredBroker broker;
    private Wire wire;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new SecuredBroker(folder);
        broker.topic("orders");
        wire = broker.plain();
    }

    @AfterEach
    void stop() throws IOException {
        wire.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"producer_byte_rate, PRODUCE", "consumer_byte_rate, FETCH"})
    void whoExceedsAByteRateIsAnsweredToldAndThenNotRead(String key, ApiKeys api) throws Exception {
        assertThat(wire.ask(KafkaSamples.of(ApiKeys.PRODUCE, 9, LARGE), 9).throttleTimeMs())
                .isZero();
        set(ANONYMOUS, key, 10_000.0);
        long begun = System.nanoTime();
        assertThat(wire.ask(KafkaSamples.of(api, 9, LARGE), 9).throttleTimeMs()).isBetween(1, 510);
        wire.ask(new MetadataRequestData(), 9);
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(PAUSE);
        set(ANONYMOUS, key, null);
        assertThat(wire.ask(KafkaSamples.of(api, 9, LARGE), 9).throttleTimeMs()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"producer_byte_rate", "consumer_byte_rate"})
    void theJsonRpcIsNoWayAround(String key) throws Exception {
        set(EVERY_CLIENT, key, 10_000.0);
        long begun = System.nanoTime();
        wire.json(
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"orders\",\"acks\":2,\"text\":\"%s\"}"
                        .formatted("x".repeat(15_000)));
        wire.json(
                "{\"id\":2,\"type\":\"Fetch\",\"topic\":\"orders\",\"partition\":0,\"offset\":0}");
        wire.ask(new ListTopics.Request());
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(PAUSE);
    }

    @ParameterizedTest
    @CsvSource({"producer_byte_rate, true, false", "consumer_byte_rate, false, true"})
    void aJsonResponseReportsThePauseThatItCauses(String key, boolean produce, boolean fetch)
            throws Exception {
        set(EVERY_CLIENT, key, 10_000.0);

        assertThat(
                        wire.json(
                                        "{\"id\":1,\"type\":\"Produce\",\"topic\":\"orders\",\"acks\":2,\"text\":\"%s\"}"
                                                .formatted("x".repeat(30_000)))
                                .contains("throttleMs"))
                .isEqualTo(produce);
        assertThat(
                        wire.json(
                                        "{\"id\":2,\"type\":\"Fetch\",\"topic\":\"orders\",\"partition\":0,\"offset\":0}")
                                .contains("throttleMs"))
                .isEqualTo(fetch);
    }

    @Test
    void theTimeSpentOnRequestsIsLimitedToo() throws Exception {
        set(ANONYMOUS, "request_percentage", 0.5);
        int throttleMs = 0;
        for (int sent = 0; throttleMs == 0 && sent < 10_000; sent++) {
            throttleMs =
                    wire.ask(
                                    KafkaSamples.of(
                                            ApiKeys.PRODUCE,
                                            9,
                                            Map.of("transactional_id", Optional.empty())),
                                    9)
                            .throttleTimeMs();
        }
        assertThat(throttleMs).isPositive();
    }

    @Test
    void aLoginDoesNotWaitForTheQuotaOfThoseWithoutOne() throws Exception {
        set(ANONYMOUS, "request_percentage", 1e-9);
        wire.logIn("admin", SecuredBroker.password("admin"));
        assertNobodyWasPaused();
    }

    @Test
    void aRenewedLoginDoesNotCountAgainstItsUsersQuota() throws Exception {
        broker.addUser("alice");
        set(new ClientQuotaEntity(Map.of("user", "alice")), "request_percentage", 1e-9);

        for (int login = 0; login < 2; login++) {
            assertThat(wire.logIn("alice", SecuredBroker.password("alice")))
                    .isInstanceOf(Authenticate.Response.class);
            assertNobodyWasPaused();
        }
    }

    @Test
    void quotasAreFoundByFiltersAndWrongOnesRefusedByName() throws Exception {
        set(EVERY_CLIENT, "producer_byte_rate", 1e6);
        set(ANONYMOUS, "consumer_byte_rate", 2e6);
        assertThat(broker.admin().describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                .containsOnlyKeys(EVERY_CLIENT, ANONYMOUS);
        assertThat(
                        broker.admin()
                                .describeClientQuotas(
                                        ClientQuotaFilter.containsOnly(
                                                List.of(
                                                        ClientQuotaFilterComponent.ofDefaultEntity(
                                                                "client-id"))))
                                .entities()
                                .get())
                .isEqualTo(Map.of(EVERY_CLIENT, Map.of("producer_byte_rate", 1e6)));
        assertThatThrownBy(() -> set(ANONYMOUS, "speed", 1.0))
                .hasMessageContainingAll("'speed'", "producer_byte_rate");
        assertThatThrownBy(() -> set(ANONYMOUS, "producer_byte_rate", 0.0))
                .hasMessageContaining("above 0");
    }

    private void set(ClientQuotaEntity entity, String key, @Nullable Double value)
            throws Exception {
        broker.admin()
                .alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }

    private void assertNobodyWasPaused() throws IOException {
        try (InputStream page =
                URI.create("http://" + broker.server.clientAddress() + "/metrics")
                        .toURL()
                        .openStream()) {
            assertThat(page).asString(UTF_8).contains("mlog_quota_pauses_total 0");
        }
    }
}
