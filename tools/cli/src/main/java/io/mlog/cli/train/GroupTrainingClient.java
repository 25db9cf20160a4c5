package io.mlog.cli.train;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Sends the requests of consumer group members over a {@link KafkaTrainingClient}, in both group
 * protocols. Owned by one thread.
 */
final class GroupTrainingClient {
    private static final int SESSION_MS = 10_000;
    private static final int MEMBER_ID_REQUIRED = 79;
    private static final int LEAVES = -1;
    private static final int NO_BYTES = -1;

    /** Position of the error code in most answers, after the throttle time. */
    private static final int ERROR_AT = Integer.BYTES;

    private final KafkaTrainingClient client;
    private final String group;

    GroupTrainingClient(KafkaTrainingClient client, String group) {
        this.client = client;
        this.group = group;
    }

    /** Finds the coordinator; the first such request creates the offsets topic. */
    void findCoordinator() throws IOException {
        ByteBuffer answer =
                client.ask(
                        10,
                        2,
                        body -> {
                            KafkaTrainingClient.string(body, group);
                            body.writeByte(0);
                        });
        KafkaTrainingClient.expectNoError("FindCoordinator", answer, ERROR_AT);
    }

    /** Joins, takes partition 0 of {@code topic}, commits an offset, reads it, and leaves. */
    void classicMember(String topic) throws IOException {
        String member = memberId(join("", topic), MEMBER_ID_REQUIRED);
        ByteBuffer joined = join(member, topic);
        memberId(joined, 0);
        int generation = joined.getInt(ERROR_AT + Short.BYTES);
        KafkaTrainingClient.expectNoError("SyncGroup", sync(generation, member, topic), ERROR_AT);
        KafkaTrainingClient.expectNoError("Heartbeat", heartbeat(generation, member), ERROR_AT);
        ByteBuffer committed = commit(topic, generation, member);
        KafkaTrainingClient.expectNoError(
                "OffsetCommit",
                committed,
                4 * Integer.BYTES + KafkaTrainingClient.stringBytes(topic));
        fetchOffset(topic);
        ByteBuffer left =
                client.ask(
                        13,
                        2,
                        body -> {
                            KafkaTrainingClient.string(body, group);
                            KafkaTrainingClient.string(body, member);
                        });
        KafkaTrainingClient.expectNoError("LeaveGroup", left, ERROR_AT);
    }

    private ByteBuffer join(String member, String topic) throws IOException {
        return client.ask(
                11,
                4,
                body -> {
                    KafkaTrainingClient.string(body, group);
                    body.writeInt(SESSION_MS);
                    body.writeInt(SESSION_MS);
                    KafkaTrainingClient.string(body, member);
                    KafkaTrainingClient.string(body, "consumer");
                    body.writeInt(1);
                    KafkaTrainingClient.string(body, "range");
                    bytes(
                            body,
                            subscription -> {
                                subscription.writeShort(0);
                                subscription.writeInt(1);
                                KafkaTrainingClient.string(subscription, topic);
                                subscription.writeInt(NO_BYTES);
                            });
                });
    }

    private static String memberId(ByteBuffer joined, int expectedError) throws IOException {
        joined.position(ERROR_AT);
        int error = joined.getShort();
        if (error != expectedError) {
            throw new IOException("JoinGroup failed with error " + error);
        }
        joined.getInt(); // generation
        takeString(joined); // protocol
        takeString(joined); // leader
        return takeString(joined);
    }

    private static String takeString(ByteBuffer answer) {
        byte[] bytes = new byte[answer.getShort()];
        answer.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private ByteBuffer sync(int generation, String member, String topic) throws IOException {
        return client.ask(
                14,
                2,
                body -> {
                    inGeneration(body, generation, member);
                    body.writeInt(1);
                    KafkaTrainingClient.string(body, member);
                    bytes(
                            body,
                            assignment -> {
                                assignment.writeShort(0);
                                KafkaTrainingClient.onePartition(assignment, topic);
                                assignment.writeInt(NO_BYTES);
                            });
                });
    }

    /** Writes the metadata that members exchange through the coordinator. */
    private static void bytes(DataOutputStream body, KafkaTrainingClient.Body content)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        content.writeTo(new DataOutputStream(bytes));
        body.writeInt(bytes.size());
        bytes.writeTo(body);
    }

    private ByteBuffer heartbeat(int generation, String member) throws IOException {
        return client.ask(12, 2, body -> inGeneration(body, generation, member));
    }

    private ByteBuffer commit(String topic, int generation, String member) throws IOException {
        return client.ask(
                8,
                6,
                body -> {
                    inGeneration(body, generation, member);
                    KafkaTrainingClient.onePartition(body, topic);
                    body.writeLong(1);
                    body.writeInt(-1); // no leader epoch
                    KafkaTrainingClient.string(body, "");
                });
    }

    private void fetchOffset(String topic) throws IOException {
        client.ask(
                9,
                5,
                body -> {
                    KafkaTrainingClient.string(body, group);
                    KafkaTrainingClient.onePartition(body, topic);
                });
    }

    private void inGeneration(DataOutputStream body, int generation, String member)
            throws IOException {
        KafkaTrainingClient.string(body, group);
        body.writeInt(generation);
        KafkaTrainingClient.string(body, member);
    }

    /** Joins a KIP-848 group and leaves it. */
    void consumerMember(String topic) throws IOException {
        String member = UUID.randomUUID().toString();
        for (int epoch : new int[] {0, LEAVES}) {
            ByteBuffer answer =
                    client.askFlexibly(
                            68, 1, body -> consumerHeartbeat(body, member, epoch, topic));
            KafkaTrainingClient.expectNoError("ConsumerGroupHeartbeat", answer, ERROR_AT);
        }
    }

    private void consumerHeartbeat(DataOutputStream body, String member, int epoch, String topic)
            throws IOException {
        compact(body, group);
        compact(body, member);
        body.writeInt(epoch);
        body.writeByte(0); // no instance
        body.writeByte(0); // no rack
        body.writeInt(SESSION_MS);
        body.writeByte(2); // one topic
        compact(body, topic);
        body.writeByte(0); // no pattern
        body.writeByte(0); // any assignor
        body.writeByte(1); // owns no partition yet
        body.writeByte(0); // no tagged fields
    }

    private static void compact(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeByte(bytes.length + 1); // all byte strings here are short
        out.write(bytes);
    }
}
