package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.mlog.broker.security.Needs.Row;
import io.mlog.fixtures.TestIssuer;
import io.mlog.protocol.RequestType;
import io.mlog.scale.ManualPage;
import io.mlog.scale.ReleasedInterface;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every request, Kafka's in every version, as a client with exactly the rights of its row in
 * {@link Needs}, and then with each of them denied in turn, to the user and to a group of its
 * token. Also checks that every request charges its memory. The rows generate the table of
 * docs/reference/permissions.md.
 */
@Tag("long")
final class RequestAccessTest {
    private static final Path EXAMPLES =
            Path.of(
                    Objects.requireNonNull(System.getProperty("mlog.root")),
                    "api/protocol/src/test/resources/examples.jsonl");
    private static final Map<String, String> NAMES =
            Map.of(
                    "TOPIC",
                    "orders",
                    "GROUP",
                    "billing",
                    "TRANSACTIONAL_ID",
                    "till",
                    "CLUSTER",
                    "kafka-cluster");

    /** The size of a decompressed record, and of the heap that the broker believes it has. */
    private static final int HUGE_BYTES = 96 << 20;

    private static SecuredBroker broker;
    private static TestIssuer issuer;

    /** The token with which requests are sent; empty for anonymous ones. */
    private static Optional<String> token = Optional.empty();

    private static ApiVersionsResponseData offered;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        issuer = new TestIssuer();
        broker =
                new SecuredBroker(
                        folder,
                        HUGE_BYTES,
                        issuer.settings(
                                "acls=on", "fetch-max-wait-ms=0", "plain-without-tls=true"));
        try (var producer = broker.producer("admin", Map.of("transactional.id", "till"));
                Wire wire = broker.plain()) {
            producer.initTransactions();
            // ListDeletedTopics needs an entry to show.
            broker.topic("orders");
            broker.admin().deleteTopics(List.of("orders")).all().get();
            offered = (ApiVersionsResponseData) wire.ask(new ApiVersionsRequestData(), 0).data();
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
        issuer.close();
    }

    @Test
    void everyRequestHasARow() {
        assertThat(Needs.KAFKA)
                .extracting(Row::request)
                .hasSameElementsAs(
                        offered.apiKeys().stream()
                                .map(api -> ApiKeys.forId(api.apiKey()).name)
                                .toList());
        assertThat(Needs.JSON)
                .extracting(Row::request)
                .hasSameElementsAs(RequestType.all().stream().map(RequestType::name).toList());
    }

    @TestFactory
    Stream<DynamicTest> kafkasRequestsNeedWhatTheirRowsSay() {
        return Needs.KAFKA.stream()
                .map(row ->
                        DynamicTest.dynamicTest(row.title(), () -> check(row, () -> byKafka(row))));
    }

    @TestFactory
    Stream<DynamicTest> jsonRequestsNeedWhatTheirRowsSay() {
        return Needs.JSON.stream()
                .map(row ->
                        DynamicTest.dynamicTest(
                                row.title(), () -> check(row, () -> List.of(send(jsonOf(row))))));
    }

    @Test
    void resourcesWithoutAclsAllowEveryRequestExceptThoseOfBrokersAndAccessAdmins(
            @TempDir Path folder) throws Exception {
        try (var open =
                new SecuredBroker(
                        folder,
                        "acls=on",
                        "allow-everyone-if-no-acl-found=true",
                        "fetch-max-wait-ms=0")) {
            List<Row> ofBrokers = new ArrayList<>();
            for (Row row : Needs.KAFKA) {
                if (row.needs().contains("CLUSTER_ACTION CLUSTER")) {
                    ofBrokers.add(row.with("transaction_result", true));
                } else if (!row.request().equals("CreateAcls")) {
                    assertThat(byKafka(open, row))
                            .as(row.title())
                            .noneMatch(answer -> answer.contains("AUTHORIZATION_FAILED"));
                }
            }
            List<String> denied = new ArrayList<>();
            for (Row row : Needs.JSON) {
                if (row.needs().contains("CLUSTER_ACTION CLUSTER")) {
                    assertThat(send(open, jsonOf(row))).contains("CLUSTER_AUTHORIZATION_FAILED");
                } else if (send(open, jsonOf(row)).contains("AUTHORIZATION_FAILED")) {
                    denied.add(row.request());
                }
            }
            assertThat(denied)
                    .containsExactlyInAnyOrder(
                            "AlterRoles",
                            "AlterUser",
                            "AlterAcls",
                            "RestoreCluster",
                            "CreateLink",
                            "ReverseLink");
            assertThat(ofBrokers).isNotEmpty();
            for (String acl : List.of("ALLOW ALL GROUP other", "ALLOW ALL CLUSTER kafka-cluster")) {
                open.addAcls("ANONYMOUS", List.of(acl));
                for (Row row : ofBrokers) {
                    assertThat(byKafka(open, row))
                            .as("%s with %s", row.title(), acl)
                            .isNotEmpty()
                            .allMatch(answer -> answer.contains("CLUSTER_AUTHORIZATION_FAILED"));
                }
            }
        }
    }

    /** A handler that opens the record without charging it allocates more than the whole budget. */
    @Test
    void noRequestBuildsARecordThatExceedsTheBudget() throws Exception {
        MemoryRecords huge =
                MemoryRecords.withRecords(
                        Compression.zstd().build(),
                        new SimpleRecord(System.currentTimeMillis(), new byte[HUGE_BYTES]));
        grant(NAMES.keySet().stream().map("ALLOW ALL "::concat));
        recreateOrders(huge);
        for (Row row : Needs.KAFKA) {
            checkMemory(row, huge, () -> byKafka(row.with("records", huge)));
        }
        for (Row row : Needs.JSON) {
            String request = jsonOf(row).replaceAll("\"offset\":\\d+", "\"offset\":0");
            checkMemory(row, huge, () -> send(request));
        }
        broker.admin().deleteTopics(List.of("orders")).all().get();
    }

    private static void checkMemory(Row row, MemoryRecords huge, Callable<?> request)
            throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getTotalThreadAllocatedBytes();
        request.call();
        assertThat(threads.getTotalThreadAllocatedBytes() - before)
                .as("bytes allocated for " + row.title())
                .isLessThan(HUGE_BYTES);
        if (row.needs().contains("DELETE TOPIC") || row.needs().contains("WRITE TOPIC")) {
            recreateOrders(huge);
        }
    }

    private static void recreateOrders(MemoryRecords content) throws Exception {
        broker.topic("orders");
        broker.admin().deleteTopics(List.of("orders")).all().get();
        broker.topic("orders");
        try (Wire wire = broker.plain()) {
            Map<String, Object> values =
                    Map.of(
                            "records",
                            content,
                            "transactional_id",
                            Optional.empty(),
                            "acks",
                            (short) -1,
                            "timeout_ms",
                            30_000);
            assertThat(wire.ask(KafkaSamples.of(ApiKeys.PRODUCE, 9, values), 9).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    @Test
    void thePageHasThePermissionsThatAreTested() {
        ManualPage.at("reference/permissions.md").assertSection("requests", Needs.table());
    }

    @Test
    void everyReleasedRequestRequiresTheSamePermissions() {
        ReleasedInterface released = new ReleasedInterface("permissions.md");
        List<String> breaks = requirementsIn(released.text());
        assertThat(breaks).isNotEmpty();
        breaks.removeAll(requirementsIn(Needs.table()));
        released.assertNoBreaks(breaks);
    }

    /** Returns a line for each request in a table of permissions. */
    private static List<String> requirementsIn(String table) {
        List<String> requirements = new ArrayList<>();
        for (String row : table.lines().filter(line -> line.startsWith("| ")).skip(1).toList()) {
            String[] cells = row.split(" ?\\| ?", -1);
            String needs = Stream.of(cells[1].split(", ")).sorted().toList().toString();
            Map.of("Kafka", cells[3], "JSON RPC", cells[4])
                    .forEach((protocol, requests) ->
                            Stream.of(requests.split(", "))
                                    .filter(request -> !request.isEmpty())
                                    .forEach(request ->
                                            requirements.add(
                                                    "%s %s required %s (%s)"
                                                            .formatted(
                                                                    protocol, request, needs,
                                                                    cells[2]))));
        }
        return requirements;
    }

    private static void check(Row row, Callable<List<String>> answers) throws Exception {
        broker.topic("orders");
        TopicPartition partition = new TopicPartition("orders", 0);
        broker.admin()
                .alterConsumerGroupOffsets("billing", Map.of(partition, new OffsetAndMetadata(0)))
                .all()
                .get();
        if (!row.request().endsWith("ShareGroupOffsets")) {
            checkNeeds(row, answers);
            return;
        }
        // These requests check the type of the group before the permissions on its topics.
        broker.admin().deleteConsumerGroups(List.of("billing")).all().get();
        broker.admin().alterShareGroupOffsets("billing", Map.of(partition, 0L)).all().get();
        try {
            checkNeeds(row, answers);
        } finally {
            broker.admin().deleteShareGroups(List.of("billing")).all().get();
        }
    }

    private static void checkNeeds(Row row, Callable<List<String>> answers) throws Exception {
        for (String need : row.needs()) {
            grant(
                    Stream.concat(
                            row.needs().stream().map("ALLOW "::concat), Stream.of("DENY " + need)));
            checkDenied(row, need, answers);
            grant("ann", row.needs().stream().map("ALLOW "::concat));
            broker.addAcls("Group:eng", List.of("DENY " + need + " " + NAMES.get(typeOf(need))));
            token = Optional.of(issuer.token("ann", "sales", "eng"));
            try {
                checkDenied(row, need, answers);
            } finally {
                token = Optional.empty();
            }
        }

        grant(row.needs().stream().map("ALLOW "::concat));
        assertThat(answers.call())
                // On a slow machine, a finding quotes the denials of earlier rows.
                .map(answer -> answer.replaceAll("its last \\w+ request got \\w+", ""))
                .as("with " + row.needs())
                .noneMatch(answer -> answer.contains("AUTHORIZATION_FAILED"))
                .noneMatch(answer -> answer.contains("UNKNOWN_TYPE"))
                .allMatch(answer ->
                        !row.isList()
                                || answer.contains(NAMES.get(typeOf(row.needs().getFirst()))));
    }

    private static void checkDenied(Row row, String need, Callable<List<String>> answers)
            throws Exception {
        String type = typeOf(need);
        assertThat(answers.call())
                .as("without %s%s", need, token.isPresent() ? " for a group" : "")
                .isNotEmpty()
                .allMatch(answer ->
                        row.isList()
                                ? !answer.contains(NAMES.get(type))
                                : answer.contains(type + "_AUTHORIZATION_FAILED"));
    }

    private static Wire connect(SecuredBroker broker, boolean kafka) throws IOException {
        Wire wire = broker.plain();
        return token.isPresent() ? wire.withToken(token.get(), kafka) : wire;
    }

    private static String typeOf(String need) {
        return need.substring(need.lastIndexOf(' ') + 1);
    }

    private static void grant(Stream<String> rules) throws Exception {
        grant("ANONYMOUS", rules);
    }

    private static void grant(String user, Stream<String> rules) throws Exception {
        broker.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        broker.addAcls(user, rules.map(rule -> rule + " " + NAMES.get(typeOf(rule))).toList());
    }

    private static List<String> byKafka(Row row) throws IOException {
        return byKafka(broker, row);
    }

    private static List<String> byKafka(SecuredBroker broker, Row row) throws IOException {
        ApiKeys api =
                Stream.of(ApiKeys.values())
                        .filter(each -> each.name.equals(row.request()))
                        .findAny()
                        .orElseThrow();
        int last = Math.min(row.lastVersion(), offered.apiKeys().find(api.id).maxVersion());
        List<String> answers = new ArrayList<>();
        for (int version = Math.max(row.firstVersion(), api.oldestVersion());
                version <= last;
                version++) {
            Map<String, Object> values = new HashMap<>(row.values());
            values.putIfAbsent("topic_id", KafkaSamples.id(broker.topic("orders")));
            try (Wire wire = connect(broker, true)) {
                if (api == ApiKeys.SHARE_ACKNOWLEDGE) {
                    Map<String, Object> opening = new HashMap<>(Needs.SHARE_FETCH.values());
                    opening.put("topic_id", KafkaSamples.id(broker.topic("orders")));
                    wire.ask(KafkaSamples.of(ApiKeys.SHARE_FETCH, version, opening), version);
                }
                AbstractResponse answer = wire.ask(KafkaSamples.of(api, version, values), version);
                answers.add("version " + version + ": " + withNamesOfErrors(answer.toString()));
            }
        }
        return answers;
    }

    private static String withNamesOfErrors(String answer) {
        return Pattern.compile("[eE]rrorCode=(\\d+)")
                .matcher(answer)
                .replaceAll(code -> Errors.forCode(Short.parseShort(code.group(1))).name());
    }

    /** The request is the first one in examples.jsonl that has the fields of the row. */
    private static String jsonOf(Row row) throws IOException {
        String example =
                Files.readAllLines(EXAMPLES).stream()
                        .filter(line ->
                                line.startsWith("{")
                                        && line.contains("\"type\":\"" + row.request() + '"')
                                        && row.values().keySet().stream().allMatch(line::contains))
                        .findFirst()
                        .orElseThrow();
        // Without an address, a request for a link fails before the broker connects anywhere.
        return example.replaceAll("\"from\":\\[[^]]*]", "\"from\":[]")
                .replace("\"lines\"", "\"orders\"")
                .replace("shipping", "billing")
                .replace("payments", "till")
                .replace("\"index\":1042", "\"index\":1")
                .replace("\"memberEpoch\":0", "\"memberEpoch\":7");
    }

    private static String send(String json) throws IOException {
        return send(broker, json);
    }

    private static String send(SecuredBroker broker, String json) throws IOException {
        try (Wire wire = connect(broker, false)) {
            return wire.json(json);
        }
    }
}
