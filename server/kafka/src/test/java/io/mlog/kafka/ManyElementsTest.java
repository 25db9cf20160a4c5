package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A small frame may hold a great many array elements, and they may all be named alike, which
 * Kafka's own hash tables need cubic time for. Whatever it holds, a request is dealt with in
 * passing.
 */
@Tag("long")
final class ManyElementsTest {
    private static final int MAX = KafkaLimits.DEFAULTS.maxElements();

    /**
     * What an event loop may be held for at most, in times of {@link #plainWork}, which a busy or
     * slow machine stretches as much. Quadratic time is hundreds of them.
     */
    private static final double IN_PASSING = 40;

    private static final int ROUNDS = 10;

    /** What is read into hash tables has less. */
    static final int MAX_HASHED = 256;

    private static final int MAX_PROTOCOLS = 100;
    private static final int MAX_TRANSACTIONS = 10_000;

    /** An id and an epoch. */
    private static final String PRODUCER = "0000000000000007 0000";

    /** So many elements are refused by name at most. */
    private static final int TOLD = 100;

    private static final Set<ApiKeys> BY_PARTITION =
            EnumSet.of(
                    ApiKeys.PRODUCE,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.OFFSET_FETCH,
                    ApiKeys.DELETE_RECORDS,
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    ApiKeys.ALTER_REPLICA_LOG_DIRS,
                    ApiKeys.WRITE_TXN_MARKERS,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.DESCRIBE_PRODUCERS,
                    ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                    ApiKeys.READ_SHARE_GROUP_STATE,
                    ApiKeys.WRITE_SHARE_GROUP_STATE,
                    ApiKeys.DELETE_SHARE_GROUP_STATE,
                    ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private static final HexFormat HEX = HexFormat.of();

    /**
     * A request that is one array, with something before and after it.
     *
     * @param before body bytes in front of the array's length
     * @param element bytes of one element
     * @param max most elements that are read
     */
    record Shape(
            String what,
            ApiKeys api,
            int version,
            String before,
            String element,
            String after,
            int max) {
        ByteBuffer frame(int count) {
            byte[] each = HEX.parseHex(element);
            byte[] head = HEX.parseHex(before);
            byte[] tail = HEX.parseHex(after);
            boolean flexible = api.requestHeaderVersion((short) version) >= 2;
            ByteBuffer frame =
                    ByteBuffer.allocate(20 + head.length + count * each.length + tail.length);
            frame.putShort(api.id).putShort((short) version).putInt(KafkaExchange.CORRELATION_ID);
            frame.putShort((short) -1);
            if (flexible) {
                frame.put((byte) 0);
            }
            frame.put(head);
            if (flexible) {
                for (int left = count + 1; ; left >>>= 7) {
                    if (left < 0x80) {
                        frame.put((byte) left);
                        break;
                    }
                    frame.put((byte) (left | 0x80));
                }
            } else {
                frame.putInt(count);
            }
            for (int i = 0; i < count; i++) {
                frame.put(each);
            }
            return frame.put(tail).flip();
        }

        /**
         * Not where errors are told of partitions only and the topics have none, nor where Kafka's
         * class wants different names.
         */
        boolean canBeRefused() {
            return !(BY_PARTITION.contains(api) && !what.startsWith("partitions"))
                    && !what.startsWith("resources of AlterConfigs")
                    && !what.startsWith("topics of AddPartitionsToTxn")
                    && api.isVersionSupported((short) version);
        }

        @Override
        public String toString() {
            return what;
        }
    }

    /** Every array of every API, filled with equal elements; "61" is the topic a, "62" is none. */
    static List<Shape> shapes() {
        return Stream.concat(commonShapes().stream(), ShareShapes.all().stream()).toList();
    }

    private static List<Shape> commonShapes() {
        return List.of(
                shape("topics", ApiKeys.PRODUCE, 3, "ffff 0001 00000001", "0001 62 00000000", ""),
                shape("topics", ApiKeys.PRODUCE, 0, "0001 00000001", "0001 62 00000000", ""),
                shape("topics", ApiKeys.PRODUCE, 9, "00 0001 00000001", "02 62 01 00", "00"),
                shape(
                        "topics",
                        ApiKeys.PRODUCE,
                        13,
                        "00 0001 00000001",
                        "00".repeat(16) + "01 00",
                        "00"),
                shape(
                        "partitions",
                        ApiKeys.PRODUCE,
                        3,
                        "ffff 0001 00000001 00000001 0001 61",
                        "00000000 ffffffff",
                        ""),
                shape("names", ApiKeys.METADATA, 4, "", "0000", "00"),
                shape("known names", ApiKeys.METADATA, 4, "", "0001 61", "00"),
                shape("wrong names", ApiKeys.METADATA, 4, "", "0001 20", "01"),
                shape("unknown names", ApiKeys.METADATA, 4, "", "0001 62", "01"),
                shape("ids", ApiKeys.METADATA, 12, "", "07".repeat(16) + "00 00", "00 00 00"),
                shape(
                        "partitions",
                        ApiKeys.FETCH,
                        4,
                        "ffffffff 00000000 00000001 00100000 00 00000001 0001 61",
                        "00000000 0000000000000000 00000001",
                        ""),
                shape(
                        "forgotten topics",
                        ApiKeys.FETCH,
                        7,
                        "ffffffff 00000000 00000001 00100000 00 00000000 ffffffff 00000000",
                        "0001 61 00000000",
                        ""),
                shape(
                        "partitions",
                        ApiKeys.LIST_OFFSETS,
                        1,
                        "ffffffff 00000001 0001 61",
                        "00000000 0000000000000005",
                        ""),
                shape("topics", ApiKeys.LIST_OFFSETS, 1, "ffffffff", "0001 61 00000000", ""),
                shape(
                        "topics",
                        ApiKeys.CREATE_TOPICS,
                        2,
                        "",
                        "0001 62 00000001 0001 00000000 00000000",
                        "00000001 01"),
                shape(
                        "assignments",
                        ApiKeys.CREATE_TOPICS,
                        2,
                        "00000001 0001 62 ffffffff ffff",
                        "00000000 00000000",
                        "00000000 00000001 01"),
                shape(
                        "configs",
                        ApiKeys.CREATE_TOPICS,
                        2,
                        "00000001 0001 62 00000001 0001 00000000",
                        "0001 63 0001 64",
                        "00000001 01"),
                shape("names", ApiKeys.DELETE_TOPICS, 1, "", "0001 62", "00000001"),
                shape(
                        "topics",
                        ApiKeys.DELETE_TOPICS,
                        6,
                        "",
                        "00".repeat(17) + "00",
                        "00000001 00"),
                shape("topics", ApiKeys.ELECT_LEADERS, 1, "00", "0001 62 00000000", "00000001"),
                shape(
                        "partitions",
                        ApiKeys.ELECT_LEADERS,
                        1,
                        "00 00000001 0001 61",
                        "00000000",
                        "00000001"),
                shape(
                        "topics",
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        "00000001",
                        "02 62 01 00",
                        "00"),
                shape(
                        "partitions",
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        "00000001 02 02 61",
                        "00000000 00 00",
                        "00 00"),
                shape(
                        "replicas",
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        "00000001 02 02 61 02 00000000",
                        "00000001",
                        "00 00 00"),
                shape(
                        "topics",
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        0,
                        "00000001",
                        "02 62 01 00",
                        "00"),
                shape(
                        "partitions",
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        0,
                        "00000001 02 02 61",
                        "00000000",
                        "00 00"),
                shape("topics", ApiKeys.DELETE_RECORDS, 0, "", "0001 62 00000000", "00000001"),
                shape(
                        "partitions",
                        ApiKeys.DELETE_RECORDS,
                        0,
                        "00000001 0001 61",
                        "00000000 0000000000000000",
                        "00000001"),
                shape("topics", ApiKeys.DESCRIBE_CONFIGS, 1, "", "02 0001 61 ffffffff", "01"),
                shape("brokers", ApiKeys.DESCRIBE_CONFIGS, 1, "", "04 0001 37 ffffffff", "01"),
                shape("names", ApiKeys.DESCRIBE_CONFIGS, 1, "00000001 02 0001 61", "0001 62", "01"),
                shape("resources", ApiKeys.ALTER_CONFIGS, 0, "", "02 0001 62 00000000", "01"),
                shape(
                        "configs",
                        ApiKeys.ALTER_CONFIGS,
                        0,
                        "00000001 02 0001 61",
                        "0001 62 0001 63",
                        "01"),
                shape(
                        "resources",
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        "",
                        "02 0001 62 00000000",
                        "01"),
                shape(
                        "configs",
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        "00000001 02 0001 61",
                        "0001 62 00 0001 63",
                        "01"),
                shape(
                        "topics",
                        ApiKeys.CREATE_PARTITIONS,
                        0,
                        "",
                        "0001 62 00000002 ffffffff",
                        "00000001 01"),
                shape(
                        "assignments",
                        ApiKeys.CREATE_PARTITIONS,
                        0,
                        "00000001 0001 61 00000002",
                        "00000000",
                        "00000001 01"),
                shape("topics", ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, "", "0001 62 00000000", ""),
                shape(
                        "partitions",
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        2,
                        "00000001 0001 61",
                        "00000000 ffffffff 00000001",
                        ""),
                shape("paths", ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, "", "0001 62 00000000", ""),
                shape(
                        "partitions",
                        ApiKeys.ALTER_REPLICA_LOG_DIRS,
                        1,
                        "00000001 0005 2f64617461 00000001 0001 61",
                        "00000000",
                        ""),
                shape("topics", ApiKeys.DESCRIBE_LOG_DIRS, 3, "", "02 62 01 00", "00"),
                shape("partitions", ApiKeys.DESCRIBE_LOG_DIRS, 3, "02 02 61", "00000000", "00 00"),
                shape("topics", ApiKeys.DESCRIBE_PRODUCERS, 0, "", "02 62 01 00", "00"),
                shape("partitions", ApiKeys.DESCRIBE_PRODUCERS, 0, "02 02 61", "00000000", "00 00"),
                shape("components", ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, "", "0001 62 00 ffff", "00"),
                shape("topics", ApiKeys.DESCRIBE_QUORUM, 0, "", "02 62 01 00", "00"),
                shape("partitions", ApiKeys.DESCRIBE_QUORUM, 0, "02 02 61", "00000000 00", "00 00"),
                shape("entries", ApiKeys.ALTER_CLIENT_QUOTAS, 0, "", "00000000 00000000", "01"),
                shape(
                        "deletions",
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        0,
                        "",
                        "02 62 01 00",
                        "01 00"),
                shape("users", ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, "", "02 62 00", "00"),
                shape(
                        "creations",
                        ApiKeys.CREATE_ACLS,
                        1,
                        "",
                        "02 0001 62 03 0001 63 0001 2a 03 03",
                        ""),
                shape("filters", ApiKeys.DELETE_ACLS, 1, "", "01 ffff 03 ffff ffff 01 01", ""),
                shape("types", ApiKeys.LIST_CONFIG_RESOURCES, 1, "", "02", "00"),
                shape(
                        "names",
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        0,
                        "",
                        "02 62 00",
                        "00000001 ff 00"),
                shape(
                        "topics",
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        0,
                        "0001 61" + PRODUCER,
                        "0001 62 00000000",
                        ""),
                shape(
                        "partitions",
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        0,
                        "0001 61" + PRODUCER + "00000001 0001 61",
                        "00000000",
                        ""),
                shape(
                        "transactions",
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        4,
                        "",
                        "02 61" + PRODUCER + "00 01 00",
                        "00"),
                shape(
                        "partitions",
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        4,
                        "02 02 61" + PRODUCER + "00 02 02 61",
                        "00000000",
                        "00 00 00"),
                shape(
                        "markers",
                        ApiKeys.WRITE_TXN_MARKERS,
                        1,
                        "",
                        PRODUCER + "00 01 00000000 00",
                        "00"),
                shape(
                        "topics",
                        ApiKeys.WRITE_TXN_MARKERS,
                        1,
                        "02" + PRODUCER + "00",
                        "02 62 01 00",
                        "00000000 00 00"),
                shape(
                        "partitions",
                        ApiKeys.WRITE_TXN_MARKERS,
                        1,
                        "02" + PRODUCER + "00 02 02 61",
                        "00000000",
                        "00 00000000 00 00"),
                shape(
                        "topics",
                        ApiKeys.TXN_OFFSET_COMMIT,
                        0,
                        "0001 61 0001 61" + PRODUCER,
                        "0001 62 00000000",
                        ""),
                shape(
                        "partitions",
                        ApiKeys.TXN_OFFSET_COMMIT,
                        0,
                        "0001 61 0001 61" + PRODUCER + "00000001 0001 61",
                        "00000000 0000000000000000 ffff",
                        ""),
                shape("states", ApiKeys.LIST_TRANSACTIONS, 0, "", "02 62", "01 00"),
                shape("producers", ApiKeys.LIST_TRANSACTIONS, 0, "01", "0000000000000007", "00"),
                shape("ids", ApiKeys.DESCRIBE_TRANSACTIONS, 0, "", "02 62", "00", MAX_TRANSACTIONS),
                shape("groups", ApiKeys.FIND_COORDINATOR, 4, "00", "02 62", "00"),
                shape(
                        "protocols",
                        ApiKeys.JOIN_GROUP,
                        6,
                        "02 61 00001000 00001000 01 00 02 62",
                        "02 62 01 00",
                        "00",
                        MAX_PROTOCOLS),
                shape(
                        "protocols",
                        ApiKeys.JOIN_GROUP,
                        0,
                        "0001 61 00001000 0000 0001 62",
                        "0001 62 00000000",
                        "",
                        MAX_PROTOCOLS),
                shape(
                        "topics",
                        ApiKeys.OFFSET_COMMIT,
                        2,
                        "0001 61 ffffffff 0000 ffffffffffffffff",
                        "0001 62 00000000",
                        ""),
                shape(
                        "topics",
                        ApiKeys.OFFSET_DELETE,
                        0,
                        "0001 61",
                        "0001 62 00000000",
                        "",
                        MAX_HASHED),
                shape(
                        "partitions",
                        ApiKeys.OFFSET_DELETE,
                        0,
                        "0001 61 00000001 0001 62",
                        "00000000",
                        ""),
                shape("topics", ApiKeys.OFFSET_FETCH, 1, "0001 61", "0001 62 00000000", ""),
                shape("members", ApiKeys.LEAVE_GROUP, 3, "0001 61", "0001 62 ffff", ""),
                shape(
                        "assignments",
                        ApiKeys.SYNC_GROUP,
                        0,
                        "0001 61 00000001 0001 62",
                        "0001 62 00000000",
                        ""),
                shape("groups", ApiKeys.DESCRIBE_GROUPS, 0, "", "0001 62", ""),
                shape("states", ApiKeys.LIST_GROUPS, 4, "", "02 62", "00"),
                shape("groups", ApiKeys.DELETE_GROUPS, 0, "", "0001 62", ""),
                shape(
                        "topics",
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        0,
                        "02 61 02 62 00000000 00 00 ffffffff",
                        "02 62",
                        "00 00 00"),
                shape("groups", ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, "", "02 62", "00 00"),
                shape(
                        "subtopologies",
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        1,
                        "02 61 02 62 00000000 00000000 00 00 ffffffff 01 00000000",
                        "02 62 01 01 01 01 01 01 00",
                        "00 00 00 00 00 ff 00 00 00 00 00"),
                shape("groups", ApiKeys.STREAMS_GROUP_DESCRIBE, 1, "", "02 62", "00 00 00"));
    }

    static Shape shape(
            String what, ApiKeys api, int version, String before, String element, String after) {
        return shape(what, api, version, before, element, after, MAX);
    }

    static Shape shape(
            String what,
            ApiKeys api,
            int version,
            String before,
            String element,
            String after,
            int max) {
        return new Shape(
                what + " of " + api.name + " " + version,
                api,
                version,
                before.replace(" ", ""),
                element.replace(" ", ""),
                after.replace(" ", ""),
                max);
    }

    static Stream<ApiKeys> advertised() {
        return new KafkaExchange()
                .api.advertised().stream().map(range -> ApiKeys.forId(range.key()));
    }

    /** So that a new API is measured, too. */
    @ParameterizedTest
    @MethodSource("advertised")
    void everyApiWithArraysIsAmongTheShapes(ApiKeys api) {
        boolean hasArrays =
                Stream.of(api.messageType.requestSchemas())
                        .anyMatch(schema -> schema != null && schema.toString().contains("ARRAY"));

        assertThat(shapes().stream().anyMatch(shape -> shape.api == api)).isEqualTo(hasArrays);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void theLargestRequestTakesLinearTimeAndGetsABoundedResponse(Shape shape) {
        assertThat(cost(shape.frame(shape.max - 2))).isLessThan(IN_PASSING);
    }

    /** Different names, of which Java's hash is the same. */
    @ParameterizedTest
    @EnumSource(names = {"METADATA", "DESCRIBE_TOPIC_PARTITIONS", "DELETE_TOPICS"})
    void namesThatCollideAreNoWorse(ApiKeys api) {
        List<String> names = List.of("");
        while (names.size() < MAX / 2) {
            names = names.stream().flatMap(name -> Stream.of(name + "Aa", name + "BB")).toList();
        }
        assertThat(names.stream().map(String::hashCode).distinct()).hasSize(1);
        ApiMessage request =
                switch (api) {
                    case METADATA -> Requests.metadata(names.toArray(String[]::new));
                    case DELETE_TOPICS -> new DeleteTopicsRequestData().setTopicNames(names);
                    default ->
                            new DescribeTopicPartitionsRequestData()
                                    .setTopics(
                                            names.stream()
                                                    .map(name -> new TopicRequest().setName(name))
                                                    .toList());
                };
        if (request instanceof MetadataRequestData metadata) {
            metadata.setAllowAutoTopicCreation(false);
        }

        int version = Math.min(5, api.latestVersion());
        ByteBuffer frame = KafkaExchange.frame(api, version, request);

        assertThat(cost(frame)).isLessThan(IN_PASSING);
    }

    /** Different topic IDs, of which Java's hash is the same. */
    @ParameterizedTest
    @EnumSource(names = {"SHARE_FETCH", "SHARE_ACKNOWLEDGE"})
    void topicIdsThatCollideAreNoWorse(ApiKeys api) {
        ByteBuffer frame = ShareShapes.collidingTopics(api, MAX / 4);

        KafkaReply.Send reply = (KafkaReply.Send) prepared().send(frame.duplicate());

        assertThat(reply.sizeBytes()).as("an entry for each topic").isBetween(MAX * 10L, 16L << 20);
        assertThat(cost(frame)).isLessThan(IN_PASSING);
    }

    /** A broker with the topic a, and with the session that the share requests continue. */
    private static KafkaExchange prepared() {
        KafkaExchange kafka = new KafkaExchange();
        kafka.topics.add("a", 1000);
        kafka.send(ShareShapes.openSession());
        return kafka;
    }

    /** Names each element of the largest request and puts it into a table. */
    private static void plainWork() {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < MAX; i++) {
            names.add("element " + i);
        }
        assertThat(names).hasSize(MAX);
    }

    /**
     * The CPU time of answering it, by that of plain work right after; tried again while it is too
     * much, as the first rounds also compile the code. Also checks the size of the response.
     */
    private static double cost(ByteBuffer frame) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        double best = Double.MAX_VALUE;
        for (int round = 0; round < ROUNDS && best >= IN_PASSING; round++) {
            KafkaExchange kafka = prepared();
            long before = threads.getCurrentThreadCpuTime();
            KafkaReply reply = kafka.send(frame.duplicate());
            long answered = threads.getCurrentThreadCpuTime();
            plainWork();
            long plain = threads.getCurrentThreadCpuTime() - answered;
            best = Math.min(best, (double) (answered - before) / plain);

            assertThat(reply).isInstanceOf(KafkaReply.Send.class);
            assertThat(((KafkaReply.Send) reply).sizeBytes()).isLessThan(16 << 20);
            ((KafkaReply.Send) reply).release();
        }
        return best;
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void whoAsksForMoreIsToldBeforeItIsRead(Shape shape) {
        KafkaExchange kafka = new KafkaExchange();
        kafka.topics.add("a", 1);
        ByteBuffer whole = shape.frame(shape.max + 1);
        ByteBuffer headOnly = shape.frame(0);
        int enough = headOnly.limit() + 8 + Math.max(shape.max, TOLD * shape.element.length() / 2);
        ByteBuffer cut = whole.duplicate().limit(Math.min(whole.limit(), enough));

        for (ByteBuffer frame : List.of(whole, cut)) {
            KafkaReply reply = kafka.send(frame.duplicate());
            if (shape.canBeRefused()) {
                assertThat(
                                KafkaExchange.read(
                                                reply,
                                                shape.api,
                                                shape.version,
                                                shape.api.messageType.newResponse())
                                        .toString())
                        .containsIgnoringCase("errorCode=" + Errors.POLICY_VIOLATION.code());
            } else {
                assertThat(KafkaExchange.closed(reply))
                        .contains(
                                (shape.max + 1) + " elements",
                                "limit of " + shape.max + " array elements")
                        .doesNotContain("malformed");
            }
        }
    }
}
