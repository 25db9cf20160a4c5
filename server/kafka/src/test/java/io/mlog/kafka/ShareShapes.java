package io.mlog.kafka;

import static io.mlog.kafka.ManyElementsTest.shape;

import io.mlog.kafka.ManyElementsTest.Shape;
import io.mlog.kafka.api.KafkaLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Every array of the APIs of share groups, for the member "b" of the group "a". */
final class ShareShapes {
    private static final String TOPIC_ID = "000000000000abcd 0000000000000001";
    private static final String UNKNOWN_ID = "07".repeat(16);
    private static final String OFFSET = "0000000000000000";
    private static final String ACCEPT = OFFSET + OFFSET + "02 01 00";

    /** The fields before the topics, in version 2 and with the session epoch 1. */
    private static final String FETCH =
            "0261 0262 00000001 00000000 00000000 00100000 00000001 00000001 00 00";

    private static final String ACKNOWLEDGE = "0261 0262 00000001 00";

    private ShareShapes() {}

    static ByteBuffer openSession() {
        return KafkaExchange.frame(
                ApiKeys.SHARE_FETCH,
                2,
                new ShareFetchRequestData().setGroupId("a").setMemberId("b"));
    }

    static List<Shape> all() {
        List<Shape> all = new ArrayList<>(ofGroups());
        all.addAll(ofDelivery(ApiKeys.SHARE_FETCH, FETCH, "01 00"));
        all.addAll(ofDelivery(ApiKeys.SHARE_ACKNOWLEDGE, ACKNOWLEDGE, "00"));
        all.add(
                shape(
                        "forgotten topics",
                        ApiKeys.SHARE_FETCH,
                        2,
                        FETCH + "01",
                        UNKNOWN_ID + "01 00",
                        "00"));
        all.add(
                shape(
                        "forgotten partitions",
                        ApiKeys.SHARE_FETCH,
                        2,
                        FETCH + "01 02" + TOPIC_ID,
                        "00000000",
                        "00 00"));
        all.addAll(ofState(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, "00000000" + OFFSET));
        all.addAll(ofState(ApiKeys.READ_SHARE_GROUP_STATE, "00000000"));
        all.addAll(ofState(ApiKeys.WRITE_SHARE_GROUP_STATE, "00000000 00000000" + OFFSET + "01"));
        all.addAll(ofState(ApiKeys.DELETE_SHARE_GROUP_STATE, ""));
        all.addAll(ofState(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, "00000000"));
        all.add(
                shape(
                        "partitions' batches",
                        ApiKeys.WRITE_SHARE_GROUP_STATE,
                        0,
                        "0261 02" + TOPIC_ID + "02 00000000 00000000 00000000" + OFFSET,
                        OFFSET + OFFSET + "00 0001 00",
                        "00 00 00"));
        return all;
    }

    private static List<Shape> ofGroups() {
        ApiKeys describe = ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
        ApiKeys alter = ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
        return List.of(
                shape(
                        "topics",
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        1,
                        "0261 0262 00000000 00",
                        "0262",
                        "00"),
                shape("groups", ApiKeys.SHARE_GROUP_DESCRIBE, 1, "", "0262", "00 00"),
                shape("groups", describe, 1, "", "0262 00 00", "00"),
                shape("topics", describe, 1, "02 0261", "0262 01 00", "00 00"),
                shape("partitions", describe, 1, "02 0261 02 0262", "00000000", "00 00 00"),
                shape("topics", alter, 0, "0261", "0262 01 00", "00", ManyElementsTest.MAX_HASHED),
                shape("partitions", alter, 0, "0261 02 0262", "00000000" + OFFSET + "00", "00 00"),
                shape("topics", ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, "0261", "0262 00", "00"));
    }

    /** The types are nested in three arrays, whose elements count against the limit too. */
    private static List<Shape> ofDelivery(ApiKeys api, String head, String tail) {
        String topic = head + "02" + TOPIC_ID;
        String partition = topic + "02 00000000";
        return List.of(
                shape("topics", api, 2, head, UNKNOWN_ID + "01 00", tail),
                shape("partitions", api, 2, topic, "00000000 01 00", "00" + tail),
                shape("batches", api, 2, partition, OFFSET + OFFSET + "01 00", "00 00" + tail),
                shape(
                        "types",
                        api,
                        2,
                        partition + "02" + OFFSET + OFFSET,
                        "01",
                        "00 00 00" + tail,
                        KafkaLimits.DEFAULTS.maxElements() - 1));
    }

    /** {@code fields} are those of a partition after its number. */
    private static List<Shape> ofState(ApiKeys api, String fields) {
        return List.of(
                shape("topics", api, 0, "0261", UNKNOWN_ID + "01 00", "00"),
                shape(
                        "partitions",
                        api,
                        0,
                        "0261 02" + TOPIC_ID,
                        "00000000" + fields + "00",
                        "00 00"));
    }

    /** Acknowledges a record in each topic. Kafka's classes would take hours to write this. */
    static ByteBuffer collidingTopics(ApiKeys api, int count) {
        boolean fetch = api == ApiKeys.SHARE_FETCH;
        Shape shape =
                shape(
                        "topics",
                        api,
                        2,
                        fetch ? FETCH : ACKNOWLEDGE,
                        UNKNOWN_ID + "02 00000000 02" + ACCEPT + "00 00",
                        fetch ? "01 00" : "00");
        ByteBuffer frame = shape.frame(count);
        int end = frame.limit() - shape.after().length() / 2;
        for (int i = 1; i <= count; i++) {
            int at = end - i * (shape.element().length() / 2);
            frame.putLong(at, i).putLong(at + Long.BYTES, i);
        }
        return frame;
    }
}
