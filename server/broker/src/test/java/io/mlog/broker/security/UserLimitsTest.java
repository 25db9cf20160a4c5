package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.InitProducer;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One user fills a limit of a running broker, and another user is still served. */
@Timeout(120)
@Tag("long")
class UserLimitsTest {
    private static final long HEAP_BYTES = 32 << 20;
    private static final int CONNECTIONS = 100;
    private static final int WAIT_MS = 30_000;

    private final List<Wire> wires = new ArrayList<>();
    private final SecuredBroker broker;

    UserLimitsTest(@TempDir Path folder) throws Exception {
        broker = new SecuredBroker(folder, HEAP_BYTES, "max-connections=" + CONNECTIONS);
    }

    @AfterEach
    void stop() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        broker.close();
    }

    @Test
    void theLastConnectionsAreForOtherUsers() throws Exception {
        assertThatThrownBy(
                        () -> {
                            while (wires.size() <= CONNECTIONS) {
                                certified().ask(new ApiVersionsRequestData(), 0);
                            }
                        })
                .isInstanceOf(IOException.class);
        assertThat(wires).hasSize(CONNECTIONS * 95 / 100 + 1);

        Wire http = certified();
        http.write("GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        assertThat(http.rest()).contains(" 503 ", "has reached its part");

        Wire other = kept(broker.plain());
        other.logIn("admin", SecuredBroker.password("admin"));
        assertThat(other.ask(new InitProducer.Request())).isInstanceOf(InitProducer.Response.class);
    }

    @Test
    void oneUserCannotCreateThePartitionsThatAreReservedForOthers() throws Exception {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(WAIT_MS);
        long fitting = MemoryKind.PARTITIONS.shareOf(MemoryBudget.forHeap(HEAP_BYTES)) / 4250;
        request.topics()
                .add(
                        new CreateTopicsRequestData.CreatableTopic()
                                .setName("large")
                                .setNumPartitions((int) fitting - 10)
                                .setReplicationFactor((short) 1));

        assertThat(certified().ask(request, 5).toString()).contains("has reached its part");
        assertThat(kept(broker.plain()).ask(request, 5).errorCounts())
                .containsOnlyKeys(Errors.NONE);
    }

    @Test
    void aUserSendsSeveralRequestsWhileOthersFillTheMemoryForWaiting() throws Exception {
        broker.topic("idle");
        broker.topic("own");
        for (int i = 0; i < 6; i++) {
            kept(broker.plain()).send(fetch("idle").setRackId("r".repeat(30_000)), 11);
        }
        Await.eventually(this::isWaitingMemoryFull);

        Wire json = certified();
        json.send(new FetchBatch.Request("idle", 0, 0, 1, 1, WAIT_MS, false));
        assertThat(json.ask(new InitProducer.Request())).isInstanceOf(InitProducer.Response.class);

        Wire kafka = certified();
        RequestHeader waiting = kafka.send(fetch("own"), 11);
        kafka.send(
                new DeleteTopicsRequestData().setTopicNames(List.of("own")).setTimeoutMs(WAIT_MS),
                4);
        assertThat(kafka.receive(waiting).errorCounts().keySet())
                .as("the deletion ends the fetch")
                .anyMatch(error -> error != Errors.NONE);
    }

    private boolean isWaitingMemoryFull() throws IOException {
        try (Wire http = broker.plain()) {
            http.write("GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            return http.rest().contains("mlog_memory_usage_ratio{kind=\"waiting_requests\"} 1.");
        }
    }

    private static FetchRequestData fetch(String topic) {
        return new FetchRequestData()
                .setMaxWaitMs(WAIT_MS)
                .setMinBytes(1)
                .setTopics(
                        List.of(
                                new FetchRequestData.FetchTopic()
                                        .setTopic(topic)
                                        .setPartitions(
                                                List.of(
                                                        new FetchRequestData.FetchPartition()
                                                                .setPartitionMaxBytes(1)))));
    }

    private Wire certified() throws Exception {
        return kept(broker.tls(SelfSigned.named("client")));
    }

    private Wire kept(Wire wire) {
        wires.add(wire);
        return wire;
    }
}
