package io.mlog.systemtests.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.admin.Inspector;
import io.mlog.admin.SearchProgress;
import io.mlog.client.AdminClient;
import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.CpuHeavy;
import io.mlog.systemtests.harness.SecureFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Small requests that grow or take long inside a broker in a container of 512 MiB. */
@Tag("scaled")
@Timeout(300)
@CpuHeavy
final class ExpansionTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PASSWORD = "a password for HTTP";

    /** An array of this many names of 500 characters is almost 4 MiB of JSON. */
    private static final int SYMBOLS = 8192;

    private static final String SYMBOL = "S".repeat(499);

    private static BrokerProcess broker;
    private static SecureFiles files;
    private static AdminClient admin;
    private static HttpClient http;
    private static String adminLogin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker =
                BrokerProcess.in(directory.resolve("data"))
                        .inSmallContainer()
                        .flag("--tls=optional", "--plain-without-tls=true");
        files = SecureFiles.secure(directory.resolve("security"), broker);
        broker.start();
        admin = connect();
        admin.setUser("nobody", PASSWORD);
        adminLogin = SecureFiles.ADMIN + ":" + files.password(SecureFiles.ADMIN);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @AfterEach
    void theBrokerHasSurvived() throws Exception {
        broker.assertFitsSmallContainer();
    }

    @AfterAll
    static void stop() {
        try (BrokerProcess _ = broker) {
            http.shutdownNow();
            admin.close();
        }
    }

    @Test
    void fieldNamesDoNotOutliveTheirRequest() throws Exception {
        int id = topic("names", "JSON", "{}");
        for (int i = 0; i < Scale.of(2, 300); i++) {
            expect(403, call("nobody:" + PASSWORD, "PUT /config", names("denied" + i)));
            expect(200, call("PUT /config/names-value", names("allowed" + i)));
        }
        for (int i = 0; i < Scale.of(110, 300); i++) {
            produce(admin, "names", 1, id, names("record" + i).getBytes(UTF_8)).join();
        }
    }

    private static String names(String prefix) {
        return IntStream.range(0, 20)
                .mapToObj(i -> '"' + prefix + "n".repeat(45_000) + i + "\":1")
                .collect(Collectors.joining(",", "{\"compatibility\":\"NONE\",", "}"));
    }

    @Test
    void recordsThatDecodeToMegabytesArriveInShortPages() throws Exception {
        expanding("pages", "AVRO");
        String from = "start";
        for (int offset = 0; offset < Scale.of(2, 50); offset++) {
            HttpResponse<String> page =
                    call("GET /v1/topics/pages/records?decode=true&from=" + from, "").join();
            assertDecoded(offset, page.body());
            from = page.headers().firstValue("Mlog-Next").orElseThrow();
        }
    }

    @Test
    void aWorkerGetsTheRestOfAShortPageLater() throws Exception {
        expanding("jobs", "PROTOBUF");
        for (int offset = 0; offset < Scale.of(2, 8); offset++) {
            String job =
                    expect(
                            200,
                            call(
                                    "POST /v1/groups/jobs/topics/jobs/receive?from=start&decode&limit=50&wait=60s",
                                    ""));
            assertDecoded(offset, job);
            JsonNode fields = JSON.readTree(job);
            assertThat(fields.path("deliveryCount").asInt()).isOne();
            expect(
                    200,
                    call(
                            "POST /v1/groups/jobs/topics/jobs/accept",
                            fields.path("receipt").asText()));
        }
    }

    @Test
    void allRoutesDecodeSuchRecordsAtOnce() throws Exception {
        expanding("all", "AVRO");
        List<CompletableFuture<Boolean>> served = new ArrayList<>();
        for (int i = 0; i < Scale.of(1, 10); i++) {
            for (HttpRequest.Builder request :
                    List.of(
                            request(adminLogin, "GET /v1/topics/all/records?decode", ""),
                            request(
                                            adminLogin,
                                            "GET /v1/topics/all/records?decode&from=start&limit=2",
                                            "")
                                    .header("accept", "text/event-stream"),
                            request(
                                    adminLogin,
                                    "GET /api/record?topic=all&partition=0&offset=3",
                                    ""),
                            request(
                                    adminLogin,
                                    "POST /api/search?topic=all&whole=true&oldest=true",
                                    ""))) {
                boolean mayBeBusy = Scale.of(1, 10) > 1;
                served.add(
                        http.sendAsync(request.build(), BodyHandlers.ofString())
                                .thenApply(response ->
                                        response.body().contains(SYMBOL)
                                                || (mayBeBusy && response.statusCode() == 503)));
            }
        }
        assertThat(served.stream().map(CompletableFuture::join)).containsOnly(true);
    }

    @Test
    void aSearchFindsSuchRecordsFromTheEndOfTheirBatch() throws Exception {
        expanding("found", "AVRO");
        SearchProgress search =
                new Inspector(admin)
                        .search("found", OptionalInt.empty(), RecordFilter.ALL.decoding());
        while (search.matches().isEmpty() && !search.done()) {
            search = new Inspector(admin).searchOn(search, 1, OptionalInt.of(10));
        }
        assertThat(search.matches())
                .extracting(match -> match.record().offset())
                .containsExactly(49L);
    }

    @Test
    void defaultsAreWrittenUntilTheyExceedTheMemory() throws Exception {
        topic(
                "defaults",
                "AVRO",
                "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':'%s'}]}}"
                        .formatted("d".repeat(10_000)));
        String post = "POST /v1/topics/defaults/records?schema=latest&input=lines";
        String large = "[{}" + ",{}".repeat(399) + "]";
        List<CompletableFuture<HttpResponse<String>>> rejected = new ArrayList<>();
        for (int i = 0; i < Scale.of(1, 4); i++) {
            rejected.add(call(post, (large + "\n").repeat(100)));
            rejected.add(
                    call(
                            "POST /api/write?topic=defaults&schema=latest",
                            JSON.writeValueAsString(Map.of("value", large))));
        }
        assertThat(rejected.stream().map(each -> each.join().statusCode()))
                .contains(413)
                .isSubsetOf(400, 413, 503);

        JsonNode offsets =
                JSON.readTree(expect(200, call(post, "[{}]\n".repeat(150)))).path("offsets");
        assertThat(offsets).hasSize(150);
        assertThat(offsets.path(149).path("offset").asInt()).isEqualTo(149);
    }

    @Test
    void anotherTopicAndTheRegistryOvertakeACostlyPattern() throws Exception {
        int costly = topic("costly", "JSON", "{'pattern':'[a-z]{1,1000}@'}");
        int cheap = topic("cheap", "JSON", "{}");
        // This value is too large for a network thread, so it needs a turn too.
        byte[] large = ('"' + "a".repeat(20_000) + '"').getBytes(UTF_8);
        produce(admin, "cheap", 1, cheap, large).join();
        try (AdminClient a = connect();
                AdminClient b = connect();
                AdminClient c = connect();
                AdminClient d = connect()) {
            byte[] text = ('"' + "a".repeat(5000) + "@\"").getBytes(UTF_8);
            CompletableFuture<?>[] slow =
                    Stream.of(a, b, c, d)
                            .map(client ->
                                    produce(client, "costly", Scale.of(12, 100), costly, text)
                                            .exceptionally(_ -> null))
                            .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.anyOf(slow).join();

            var subjects = call("GET /subjects", "");
            produce(admin, "cheap", 1, cheap, large).join();
            expect(200, subjects);

            assertThat(slow).filteredOn(each -> !each.isDone()).hasSizeGreaterThan(1);
            CompletableFuture.allOf(slow).join();
        }
    }

    private static void assertDecoded(int offset, String page) throws IOException {
        assertThat(page.lines().count()).isOne();
        assertThat(JSON.readTree(page).path("offset").asInt(-1))
                .as(page.substring(0, 100))
                .isEqualTo(offset);
        assertThat(page.length()).isGreaterThan(SYMBOLS * SYMBOL.length());
    }

    /** Creates a topic with 50 records that each decode to almost 4 MiB. */
    private static void expanding(String topic, String format) throws IOException {

        // One letter outside Latin-1 doubles the heap of a string.
        boolean avro = format.equals("AVRO");
        int id =
                topic(
                        topic,
                        format,
                        avro
                                ? "{'type':'array','items':{'type':'record','name':'R','fields':[{'type':'null','name':'"
                                        + SYMBOL
                                        + "Ж'}]}}"
                                : "syntax = 'proto3'; message M { repeated E e = 1; } enum E { "
                                        + SYMBOL
                                        + " = 0; }");
        // The length of the array. Avro's elements have no bytes, and Protobuf's are zeros.
        byte[] payload =
                avro
                        ? new byte[] {-128, -128, 1, 0}
                        : Arrays.copyOf(new byte[] {0, 10, -128, 64}, 4 + SYMBOLS);
        produce(admin, topic, 50, id, payload).join();
    }

    /** Creates a validated topic, and returns the ID of its schema. */
    private static int topic(String name, String format, String schema) throws IOException {
        admin.createTopic(name, 1, 1, Map.of("schema.validation", "full"));
        String body =
                JSON.writeValueAsString(
                        Map.of("schemaType", format, "schema", schema.replace('\'', '"')));
        return JSON.readTree(expect(200, call("POST /subjects/" + name + "-value/versions", body)))
                .path("id")
                .asInt();
    }

    private static CompletableFuture<?> produce(
            AdminClient client, String topic, int count, int schemaId, byte[] payload) {
        Bytes value =
                Bytes.of(
                        ByteBuffer.allocate(5 + payload.length)
                                .put((byte) 0)
                                .putInt(schemaId)
                                .put(payload)
                                .array());
        return client.records()
                .produce(
                        new TopicPartition(topic, 0),
                        Collections.nCopies(count, new NewRecord(null, value, List.of())),
                        topic.equals("cheap") ? Acks.LEADER : Acks.ALL);
    }

    private static AdminClient connect() {
        return AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
    }

    private static String expect(int status, CompletableFuture<HttpResponse<String>> response) {
        assertThat(response.join().statusCode()).as(response.join()::body).isEqualTo(status);
        return response.join().body();
    }

    private static CompletableFuture<HttpResponse<String>> call(String line, String body) {
        return call(adminLogin, line, body);
    }

    private static CompletableFuture<HttpResponse<String>> call(
            String login, String line, String body) {
        return http.sendAsync(request(login, line, body).build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(String login, String line, String body) {
        String[] words = line.split(" ", 2);
        String site = "http://" + broker.address();
        return HttpRequest.newBuilder(URI.create(site + words[1]))
                .header(
                        "authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
                .header("origin", site)
                .method(words[0], HttpRequest.BodyPublishers.ofString(body));
    }
}
