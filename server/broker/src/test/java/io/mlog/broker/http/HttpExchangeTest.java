package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.net.HttpActivity;
import io.mlog.broker.net.Peers;
import io.mlog.services.http.Http;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RecordApi;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.schemas.RegistryApi;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pipeline, byte by byte. */
class HttpExchangeTest {
    private static final String OWN_PAGE = "sec-fetch-site: same-origin";
    private static final String EVENTS = "accept: text/event-stream";

    private ApiFixture fixture =
            new ApiFixture(
                    "--http-origins=https://App.test:443/",
                    "--http-urls=https://ops.test/schemas",
                    "--http-api=full");
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private EmbeddedChannel channel = connect();

    @AfterEach
    void nothingIsHeldAfterTheConnectionsClose() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        fixture.close();
        for (MemoryKind kind : MemoryKind.values()) {
            assertThat(fixture.memory.usedBytes(kind)).as(kind.label()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/subjects/a%2Fb/versions?x=%20, /subjects/a%2Fb/versions?x=%20",
        "//subjects, /subjects",
        "/schemas/subjects/a%2Fb, /subjects/a%2Fb",
        "/schemas/ids/1, /schemas/ids/1",
        "/schemas/schemas/ids/1, /schemas/ids/1"
    })
    void theRegistryGetsTheEncodedUriWithoutAProxysPrefix(String sent, String seen) {
        assertThat(ask(head("DELETE " + sent)))
                .contains(RegistryApi.CONTENT_TYPE)
                .endsWith("DELETE " + seen + " []");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PUT /config     | content-type: Application/JSON; charset=utf-8  | 200
                    PUT /config     | content-type: application/vnd.schemaregistry+json | 200
                    PUT /config     | accept: */*                                    | 200
                    PUT /config     | origin: http://127.0.0.1:9094                  | 200
                    PUT /config     | origin: https://app.test                       | 200
                    PUT /config     | origin: https://app.test.foreign.test          | 403
                    POST /subjects/a | origin: null                                  | 403
                    DELETE /mode    | sec-fetch-site: cross-site                     | 403
                    GET /subjects   | sec-fetch-site: same-site                      | 403
                    OPTIONS /config | origin: https://foreign.test                   | 403
                    PATCH /config   | accept: */*                                    | 405
                    PUT /config/%zz | accept: */*                                    | 400
                    PUT /config     | content-type: text/plain                       | 415
                    PUT /config     | content-encoding: gzip                         | 415
                    PUT /config     | host: schema-registry:8081                     | 421
                    """)
    void headersDecideAndErrorsHaveTheRegistrysForm(String line, String header, int status) {
        assertThat(ask(head(line, header, "content-length: 2") + "{}"))
                .startsWith("HTTP/1.1 " + status)
                .contains(status == 200 ? "[{}]" : "{\"error_code\":" + status + "01,\"message\":");
        assertThat(ask(head("GET /subjects"))).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @CsvSource({"/v1/topics/a/records", "/topics/a"})
    void aForeignPageCannotProduce(String path) {
        assertThat(ask(head("POST " + path, "origin: https://foreign.test")))
                .startsWith("HTTP/1.1 403")
                .contains(RecordApi.PROBLEM_TYPE, "http-origins")
                .doesNotContain("access-control");
        assertThat(fixture.recordRequests).isEmpty();
        assertThat(fixture.security.audit()).extracting("refusals").isEqualTo(1L);
    }

    @Test
    void aListedOriginGetsCorsHeadersAndAPreflight() {
        String[] headers = {
            "origin: https://app.test",
            "sec-fetch-site: cross-site",
            "access-control-request-headers: authorization"
        };

        assertThat(ask(head("OPTIONS /config", headers)))
                .startsWith("HTTP/1.1 204")
                .contains("allow-origin: https://app.test", "allow-headers: authorization", "PUT");
        assertThat(ask(head("GET /config", headers)))
                .startsWith("HTTP/1.1 200")
                .contains("allow-origin: https://app.test");
        assertThat(ask(head("POST /api/write", headers))).startsWith("HTTP/1.1 403");
    }

    @Test
    void aStartingBrokerAnswersInTheRegistrysForm() {
        fixture.readiness.become(Readiness.Phase.STARTING, "recovering");

        assertThat(ask(head("GET /subjects"))).contains("retry-after", "50301", "recovering");
    }

    @Test
    void aResumingEventSourceIsAskedToReconnectInsteadOfGivingUp() {
        fixture.readiness.become(Readiness.Phase.STARTING, "recovering");

        assertThat(ask(head("GET /v1/topics/a/records", "last-event-id: AQ", EVENTS)))
                .startsWith("HTTP/1.1 200")
                .contains("text/event-stream", "id: AQ\nevent: problem\ndata: {\"status\":503")
                .endsWith("}\n\n");
        assertThat(ask(head("POST /v1/topics/a/records", "last-event-id: AQ", EVENTS)))
                .startsWith("HTTP/1.1 503");
        assertThat(ask(head("GET /v1/topics/a/records", "last-event-id: AQ")))
                .startsWith("HTTP/1.1 503");
    }

    @Test
    void largeAndChunkedBodiesKeepTheConnection() {
        String large = "x".repeat(100_000);

        assertThat(ask(head("PUT /config", "content-length: 100000") + large)).endsWith("[100000]");
        assertThat(
                        ask(
                                head("PUT /config", "transfer-encoding: chunked")
                                        + "186a0\r\n"
                                        + large
                                        + "\r\n1\r\ny\r\n0\r\n\r\n"))
                .endsWith("[100001]");
        assertThat(ask(head("PUT /config", "content-length: 5") + "\uFEFF{}")).endsWith("[{}]");
    }

    @Test
    void continueIsSentOnlyForAnAcceptableRequest() {
        assertThat(ask(head("PUT /config", "expect: 100-continue", "content-length: 2")))
                .isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
        assertThat(ask("{}")).endsWith("[{}]");
        assertThat(ask(head("PUT /config", "expect: 100-continue", "content-length: 4194305")))
                .startsWith("HTTP/1.1 413")
                .contains("41301", "connection: close");
    }

    @Test
    void theRestOfARejectedBodyIsDiscardedBeforeClosing() {
        String chunk = "400000\r\n" + "x".repeat(RegistryApi.MAX_BODY_BYTES) + "\r\n";

        assertThat(ask(head("PUT /config", "transfer-encoding: chunked") + chunk + chunk))
                .startsWith("HTTP/1.1 413");
        assertThat(channel.isOpen()).isTrue();
        assertThat(fixture.memory.usedBytes(MemoryKind.REQUEST_BUFFERS)).isZero();
        ask("0\r\n\r\n");
        assertThat(channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"4100", "60000"})
    void aUrlThatIsTooLongGets414WithTheLimit(int length) {
        assertThat(ask(head("GET /subjects/" + "x".repeat(4000)))).startsWith("HTTP/1.1 200");
        assertThat(ask(head("GET /subjects/" + "x".repeat(length))))
                .startsWith("HTTP/1.1 414")
                .contains("4096 bytes");
        assertThat(channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /api/value, 503",
        "POST /api/search, 503",
        "POST /api/%66ollow, 503",
        "POST /api/write, 200"
    })
    void onlyTheResponseToAChangeIsAddedToTooManyUnreadOnes(String line, int status) {
        fixture.recordResponse.complete(Http.Response.text(200, "x".repeat(100_000)));
        fixture.site.unread().add(3 << 20);
        assertThat(ask(head(line, OWN_PAGE))).startsWith("HTTP/1.1 " + status);
        fixture.site.unread().add(-(3 << 20));
    }

    @Test
    void aMalformedChunkIsAnsweredAndClosed() {
        assertThat(ask(head("PUT /config", "transfer-encoding: chunked") + "zz\r\n"))
                .contains("40001");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aBodyWaitsForTheMemoryThatAStalledSenderLoses() {
        String head = head("PUT /config", "expect: 100-continue", "content-length: 1500000");
        EmbeddedChannel second = connect();
        ask(head);

        assertThat(ask(second, head)).isEmpty();
        assertThat(second.config().isAutoRead()).isFalse();
        assertThat(fixture.memory.usedBytes(MemoryKind.REQUEST_BUFFERS)).isEqualTo(1_500_000);
        assertThat(ask(connect(), head("PUT /config", "content-length: 2") + "{}"))
                .endsWith("[{}]");

        assertThat(afterStallTime("")).startsWith("HTTP/1.1 408");
        assertThat(ask(second, "x".repeat(1_500_000)))
                .startsWith("HTTP/1.1 100")
                .endsWith("[1500000]");
    }

    @Test
    void aTricklingSenderHasAMinute() {
        ask(head("PUT /config", "content-length: 100000"));
        for (int i = 1; i < HttpExchange.MAX_BODY_SECONDS / HttpExchange.STALL_SECONDS; i++) {
            assertThat(afterStallTime("x")).isEmpty();
        }

        assertThat(afterStallTime("x")).startsWith("HTTP/1.1 408");
    }

    @Test
    void pagesAndProgramsAreAnsweredInOrder() {
        assertThat(ask(head("GET /v1/topics") + head("GET /health") + head("GET /subjects")))
                .isEmpty();

        fixture.recordResponse.complete(Http.Response.of(200, "text/plain", "first"));

        assertThat(ask("")).containsSubsequence("first", "up\n", "GET /subjects");
    }

    @Test
    void aStreamIsSentInChunksAndLearnsOfADisconnect() {
        List<CompletableFuture<Optional<ByteBuffer>>> pulls = new ArrayList<>();
        fixture.recordResponse.complete(
                new Http.Response(
                        200,
                        "text/event-stream",
                        Map.of(),
                        UTF_8.encode("one"),
                        Optional.of(() -> {
                            pulls.add(new CompletableFuture<>());
                            return pulls.getLast();
                        })));

        assertThat(ask(head("GET /v1/topics/a/records"))).endsWith("3\r\none\r\n");
        pulls.getFirst().complete(Optional.of(UTF_8.encode("two")));
        assertThat(ask("")).isEqualTo("3\r\ntwo\r\n");
        CompletableFuture<Void> finished = fixture.recordRequests.getFirst().client().finished();
        assertThat(finished).isNotDone();
        channel.close();
        assertThat(finished).isDone();
    }

    @ParameterizedTest
    @CsvSource({
        "--console=read, GET /v1/topics/a/records, 200",
        "--console=read, POST /subjects/a%2Fversions?x=/y, 200",
        "--console=read, POST /contexts/c/subjects/a, 200",
        "--console=read, POST /compatibility/subjects/a/versions/latest, 200",
        "--console=read, POST /subjects/a/versions, 403",
        "--console=read, POST /contexts/compatibility/subjects/a/versions, 403",
        "--console=read, DELETE /subjects/a, 403",
        "--console=read, POST /v1/groups/g/offsets, 403",
        "--console=read, POST /topics/a, 403",
        "--console=off, GET /v1/topics/a/records, 403",
        "--console=off, GET /subjects, 403",
        "--console=off --http-api=full, POST /v1/topics/a/records, 200",
        "--http-api=read, PUT /config, 403",
        "--http-api=off, GET /subjects, 403"
    })
    void theModeDecidesWhatAnonymousCallersMayDo(String flags, String line, int status) {
        restart(flags.split(" "));
        fixture.recordResponse.complete(Http.Response.of(200, "text/plain", ""));

        assertThat(ask(head(line)))
                .startsWith("HTTP/1.1 " + status)
                .contains(status == 403 ? "http-api=" : "");
    }

    @Test
    void aPasswordThatChangesDuringARequestEndsIt() {
        restart(
                "--login=required",
                "--plain-without-tls=true",
                "--cluster-key=a-key-of-22-characters-or-more");
        fixture.setPassword("alice", "secret");
        // Once it is remembered, the password is checked on this thread.
        assertThat(
                        fixture.security
                                .verifyPassword("alice", "secret", Peers.of(channel).host())
                                .join())
                .isTrue();
        String basic =
                "authorization: Basic "
                        + Base64.getEncoder().encodeToString("alice:secret".getBytes(UTF_8));
        EmbeddedChannel polling = connect();
        ask(polling, head("GET /v1/topics/a/records?wait=30", basic));
        ask(head("POST /v1/topics/a/records", basic, "content-length: 2") + "{");

        fixture.setPassword("alice", "another");
        fixture.recordResponse.complete(Http.Response.of(200, "text/plain", "a record"));

        assertThat(ask("}")).startsWith("HTTP/1.1 401");
        assertThat(ask(polling, "")).startsWith("HTTP/1.1 401");
        assertThat(fixture.recordRequests).hasSize(1);
    }

    @Test
    void aTricklingSenderLosesItsMemoryToAWaitingOne() {
        String head = head("PUT /config", "expect: 100-continue", "content-length: 600000");
        EmbeddedChannel second = connect();
        ask(head);

        assertThat(ask(second, head)).as("beyond its address's half").isEmpty();
        assertThat(afterStallTime("x")).startsWith("HTTP/1.1 408");
        assertThat(ask(second, "")).startsWith("HTTP/1.1 100");
    }

    @Test
    void aFailedAllocationIsAnsweredAndReleasesItsLease() {
        channel.config()
                .setAllocator(
                        new AbstractByteBufAllocator() {
                            @Override
                            protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
                                return Unpooled.buffer(initialBytes, 50_000);
                            }

                            @Override
                            protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
                                return newHeapBuffer(initialBytes, maxBytes);
                            }

                            @Override
                            public boolean isDirectBufferPooled() {
                                return false;
                            }
                        });

        assertThat(ask(head("PUT /config", "content-length: 100000"))).startsWith("HTTP/1.1 500");
        assertThat(fixture.memory.usedBytes(MemoryKind.REQUEST_BUFFERS)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"/v1/topics/a/records", "/api/value"})
    void aResponseThatHoldsScarceMemoryMustBeReadInTime(String path) {
        channel.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext context) {}
                        });
        fixture.recordResponse.complete(Http.Response.of(200, "text/plain", "x".repeat(3 << 20)));
        ask(head("GET " + path));
        HttpActivity activity = channel.attr(HttpActivity.KEY).get();
        assertThat(activity.readsTooSlowly()).isFalse();

        afterStallTime("");

        assertThat(activity.readsTooSlowly()).isTrue();
    }

    @Test
    void aBodyForTheConsoleIsCountedUntilItsResponse() {
        ask(head("POST /api/write", OWN_PAGE, "content-length: 100000") + "x".repeat(100_000));

        assertThat(fixture.memory.usedBytes(MemoryKind.REQUEST_BUFFERS)).isEqualTo(100_000);
        assertThat(fixture.memory.usedBytes(MemoryKind.WORK)).isGreaterThan(100_000);
        fixture.recordResponse.complete(Http.Response.text(200, "written"));
        assertThat(ask("")).contains("written");
    }

    @Test
    void stalledLoginFormsDelayOnlyLargeFormsAndLoseTheirMemory() {
        String form =
                head("POST /login", OWN_PAGE, "expect: 100-continue", "content-length: 2000000");
        assertThat(ask(form)).startsWith("HTTP/1.1 100");
        EmbeddedChannel second = connect();

        assertThat(ask(second, form)).isEmpty();
        assertThat(ask(connect(), head("POST /login", OWN_PAGE, "content-length: 1") + "x"))
                .startsWith("HTTP/1.1 303");
        assertThat(
                        ask(
                                connect(),
                                head("PUT /config", "content-length: 100000")
                                        + "x".repeat(100_000)))
                .endsWith("[100000]");
        assertThat(afterStallTime("")).startsWith("HTTP/1.1 408");
        assertThat(ask(second, "")).startsWith("HTTP/1.1 100");
    }

    @Test
    void declaredRoutesGetAllChecksAndAuthorizeBeforeTheBodyIsRead() {
        fixture.site.add(new HttpRoutes(new Links(), Links::new));

        assertThat(ask(head("POST /links?name=a+b", "content-length: 2") + "{}"))
                .endsWith("a b {}\n");
        assertThat(ask(head("GET /links?name=a", "host: foreign.test"))).startsWith("HTTP/1.1 421");
        assertThat(ask(head("GET /links?name=a", "origin: https://foreign.test")))
                .startsWith("HTTP/1.1 403");
        assertThat(ask(head("POST /links", "expect: 100-continue", "content-length: 100000")))
                .startsWith("HTTP/1.1 403")
                .endsWith("denied\n");
        assertThat(fixture.memory.usedBytes(MemoryKind.REQUEST_BUFFERS)).isZero();
    }

    /** The routes of a feature that the pipeline does not know. */
    private static final class Links implements HttpRoutes.Api, HttpRoutes.Handler {
        @Override
        public String label() {
            return "links";
        }

        @Override
        public boolean owns(String method, String path) {
            return path.equals("/links");
        }

        @Override
        public Optional<Http.Response> authorize(Http.Request request) {
            return Optional.of(error(403, "denied"))
                    .filter(_ -> request.uri().parameter("name").isEmpty());
        }

        @Override
        public CompletableFuture<Http.Response> call(Http.Request request) {
            return Http.Response.text(
                            200,
                            request.uri().parameter("name").orElseThrow() + " " + request.text())
                    .now();
        }
    }

    private void restart(String... flags) {
        fixture.close();
        fixture = new ApiFixture(flags);
        channel = connect();
    }

    private String afterStallTime(String bytes) {
        ask(bytes);
        channel.advanceTimeBy(HttpExchange.STALL_SECONDS, TimeUnit.SECONDS);
        return ask("");
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel connected = new EmbeddedChannel();
        HttpHandler.install(connected.pipeline(), fixture.site, new RequestMetrics());
        channels.add(connected);
        return connected;
    }

    private static String head(String line, String... headers) {
        return (line + " HTTP/1.1\r\n" + String.join("\r\n", headers)).strip() + "\r\n\r\n";
    }

    private String ask(String bytes) {
        return ask(channel, bytes);
    }

    private static String ask(EmbeddedChannel connection, String bytes) {
        if (!bytes.isEmpty()) {
            connection.writeInbound(Unpooled.copiedBuffer(bytes, UTF_8));
        }
        connection.runPendingTasks();
        StringBuilder sent = new StringBuilder();
        for (ByteBuf out = connection.readOutbound();
                out != null;
                out = connection.readOutbound()) {
            sent.append(out.toString(UTF_8));
            out.release();
        }
        return sent.toString();
    }
}
