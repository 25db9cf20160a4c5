package io.mlog.systemtests.memory;

import static io.mlog.systemtests.memory.LargeRecords.MB;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Downloads and network buffers in a container of 512 MiB, with the whole heap resident. */
@Timeout(300)
@CpuHeavy
class SmallContainerTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static BrokerProcess broker;

    private final List<RawConnection> idle = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker =
                BrokerProcess.in(folder)
                        .inSmallContainer()
                        .jvmOptions("-Xms256m -XX:+AlwaysPreTouch");
        broker.start();
        LargeRecords.writeZeros(broker.address(), "dense", "zstd", 1, 50 * MB);
        LargeRecords.create(broker.address(), "large", LargeRecords.FOR_LARGE_BATCHES);
        assertThat(LargeWrite.ofKafka("large", MB).sendKafka(broker.rpcPort())).isZero();
    }

    @AfterEach
    void theBrokerFits() throws Exception {
        closeIdle();
        broker.assertFitsSmallContainer();
        assertThat(broker.process().output()).doesNotContain("ERROR", "may kill");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void fourConsoleDownloadsOf50MegabytesTakeTurns() throws Exception {
        assertThat(LargeRecords.concurrently(4, () -> download("/api/value?topic=dense&offset=0")))
                .containsOnly(50L * MB);
        assertThat(download("/api/record?topic=dense&offset=0")).isBetween(1L * MB, 2L * MB);
    }

    @Test
    void sevenHundredUnreadDownloadsHoldABoundedSum() throws Exception {
        String path = "/api/value?topic=large&offset=0";
        List<String> statuses = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
            connect()
                    .send(
                            ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                    .getBytes(US_ASCII));
            statuses.add(idle.getLast().readLine());
        }

        assertThat(statuses).containsOnly("HTTP/1.1 200 OK", "HTTP/1.1 503 Service Unavailable");
        assertThat(LargeWrite.ofKafka("large", MB).sendKafka(broker.rpcPort())).isZero();
        closeIdle();
        assertThat(download(path)).isEqualTo(MB);
    }

    @Test
    void largeRequestsWaitForALargeResponseThatIsNeverRead() throws Exception {
        connect().sendJson("{\"id\":1,\"type\":\"Fetch\",\"topic\":\"dense\",\"offset\":0}");
        Await.until(
                LIMIT,
                "a response beyond the share",
                () ->
                        broker.http("/metrics")
                                .body()
                                .matches("(?s).*usage_ratio\\{kind=\"response_buffers\"} [4-9].*"));
        LargeWrite write = LargeWrite.ofKafka("large", 55 * MB);

        assertThat(LargeRecords.concurrently(3, () -> write.sendKafka(broker.rpcPort())))
                .containsOnly((short) 0);
    }

    @Test
    void aLargeRecordOnTheHeapIsWrittenWithoutACopyOutsideIt() throws Exception {
        assertThat(LargeWrite.ofJson("large", 50 * MB).sendJson(broker.rpcPort()))
                .contains("ProduceResponse");
    }

    @Test
    void manyUnfinishedRequestsThatEndTogetherExhaustNothing() throws Exception {
        byte[] beginning = ByteBuffer.allocate(100_000).putInt(MB).put((byte) '{').array();
        for (int i = 0; i < 1_500; i++) {
            connect().send(beginning);
        }
        broker.pause();
        closeIdle();
        broker.resume();

        assertThat(LargeWrite.ofKafka("large", MB).sendKafka(broker.rpcPort())).isZero();
        assertThat(broker.http("/metrics").body()).contains("reason=\"no_memory\"} 0");
    }

    @Test
    void aRequestThatCanNeverFitIsRejectedWithTheLimit() throws Exception {
        RawConnection connection = connect();
        byte[] start = "{\"id\":7,\"type\":\"Produce\",\"value\":\"".getBytes(US_ASCII);
        connection.send(
                ByteBuffer.allocate(4 + start.length)
                        .putInt(start.length + 90 * MB)
                        .put(start)
                        .array());
        for (int i = 0; i < 90; i++) {
            connection.send(new byte[MB]);
        }

        assertThat(connection.readJson())
                .contains("\"id\":7", "has memory for at most", "more memory beyond its heap");
    }

    private RawConnection connect() throws IOException {
        idle.add(RawConnection.to(broker.rpcPort(), LIMIT));
        return idle.getLast();
    }

    private void closeIdle() throws IOException {
        for (RawConnection each : idle) {
            each.close();
        }
    }

    /** Returns the size of the body, and retries while the broker is busy. */
    private static long download(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + broker.address() + path)).build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            while (true) {
                HttpResponse<InputStream> response =
                        http.send(request, BodyHandlers.ofInputStream());
                long bytes = response.body().transferTo(OutputStream.nullOutputStream());
                if (response.statusCode() != 503) {
                    assertThat(response.statusCode()).isEqualTo(200);
                    return bytes;
                }
            }
        }
    }
}
