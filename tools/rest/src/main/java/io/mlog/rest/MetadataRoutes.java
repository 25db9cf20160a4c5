package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.UnicodeText;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.text.JsonText;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The routes that describe topics and commit offsets. Blocks; any thread. */
final class MetadataRoutes {
    private static final int MAX_COMMIT_BYTES = 8 << 10;
    private static final String COMMIT_FORM =
            "the body must be {\"cursor\":\"…\"} or only the cursor, from the Mlog-Next header or an event's ID";

    private final Clients clients;
    private final RestMemory memory;

    private record Listed(String name, int partitions, int replicationFactor) {}

    private record Described(String name, int replicationFactor, List<Partition> partitions) {}

    /** The offsets are empty while the partition has no leader. */
    private record Partition(int partition, OptionalLong startOffset, OptionalLong endOffset) {}

    private record Committed(String group, List<PartitionOffset> offsets) {}

    MetadataRoutes(Clients clients, RestMemory memory) {
        this.clients = clients;
        this.memory = memory;
    }

    Response topics(Http.Request request) {
        return clients.forRequest(
                request.client(),
                session ->
                        memory.forRead(
                                request.client(),
                                0,
                                _ ->
                                        json(
                                                Map.of(
                                                        "topics",
                                                        session.admin().listTopics().stream()
                                                                .map(topic ->
                                                                        new Listed(
                                                                                topic.name(),
                                                                                topic.partitions(),
                                                                                topic.replicas()))
                                                                .toList()))));
    }

    Response topic(Http.Request request, Query query) {
        return clients.forRequest(
                request.client(),
                session -> {
                    DescribeTopic.Response topic =
                            session.admin().describeTopic(query.variable("topic"));
                    return json(
                            new Described(
                                    topic.topic(),
                                    topic.replicas(),
                                    topic.partitions().stream()
                                            .map(each ->
                                                    offsets(session.admin(), topic.topic(), each))
                                            .toList()));
                });
    }

    private static Partition offsets(
            AdminClient admin, String topic, DescribeTopic.Partition described) {
        if (described.leaderAddr().isEmpty()) {
            return new Partition(described.partition(), OptionalLong.empty(), OptionalLong.empty());
        }
        TopicPartition partition = new TopicPartition(topic, described.partition());
        return new Partition(
                described.partition(),
                admin.listOffset(partition, new ListOffsets.At.Earliest()).offset(),
                admin.listOffset(partition, new ListOffsets.At.Latest()).offset());
    }

    Response commit(Http.Request request, Query query) {
        String group = query.variable("group");
        Cursor cursor = cursorIn(request);
        return clients.forRequest(
                request.client(),
                session -> {
                    String topic =
                            memory.forRead(
                                    request.client(), 0, _ -> topicOf(cursor, session.admin()));
                    List<PartitionOffset> offsets =
                            IntStream.range(0, cursor.size())
                                    .mapToObj(i ->
                                            new PartitionOffset(
                                                    topic, cursor.partition(i), cursor.offset(i)))
                                    .toList();
                    Problem.checkConnected(request.client());
                    session.admin().setOffsets(group, offsets);
                    return json(new Committed(group, offsets));
                });
    }

    private static Cursor cursorIn(Http.Request request) {
        if (request.body().remaining() > MAX_COMMIT_BYTES) {
            throw Problem.invalid(COMMIT_FORM);
        }
        byte[] bytes = new byte[request.body().remaining()];
        request.body().duplicate().get(bytes);
        String body = UnicodeText.decodeLeniently(bytes).strip();
        String text =
                body.startsWith("{")
                        ? new JsonValues().field(Bytes.utf8(body), "cursor").orElse("")
                        : body;
        return Cursor.parse(text.strip()).orElseThrow(() -> Problem.invalid(COMMIT_FORM));
    }

    private static String topicOf(Cursor cursor, AdminClient admin) {
        return admin.listTopics().stream()
                .filter(topic -> topic.topicId().equals(cursor.topicId()))
                .map(ListTopics.Topic::name)
                .findFirst()
                .orElseThrow(() ->
                        new Problem(
                                410,
                                ErrorCode.UNKNOWN_TOPIC_ID,
                                "the cursor's topic was deleted, or this user may not describe it"));
    }

    private static Response json(Object value) {
        return Response.of(200, "application/json", JsonText.of(value) + "\n");
    }
}
