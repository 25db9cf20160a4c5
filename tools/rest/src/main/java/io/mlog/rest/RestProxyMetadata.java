package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListTopics;
import io.mlog.services.http.Http.Request;
import io.mlog.services.http.Http.Response;
import io.mlog.services.text.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The routes of REST Proxy's v2 API that describe topics and brokers. Blocks; any thread. */
final class RestProxyMetadata {
    static final String MEDIA_TYPE = "application/vnd.kafka.v2+json";

    private static final int NO_BROKER = -1;

    private final Clients clients;
    private final RestMemory memory;

    private record Topic(
            String name, Map<String, Optional<String>> configs, List<Partition> partitions) {}

    private record Partition(int partition, int leader, List<Map<String, Object>> replicas) {}

    RestProxyMetadata(Clients clients, RestMemory memory) {
        this.clients = clients;
        this.memory = memory;
    }

    Response topics(Request request) {
        return respond(
                request, admin -> admin.listTopics().stream().map(ListTopics.Topic::name).toList());
    }

    Response topic(Request request, Query query) {
        return respond(
                request,
                admin -> {
                    DescribeTopic.Response topic = describe(admin, query);
                    Map<String, Optional<String>> configs = new TreeMap<>();
                    topic.configs().forEach(config -> configs.put(config.name(), config.value()));
                    return new Topic(topic.topic(), configs, partitionsOf(topic, admin));
                });
    }

    Response partitions(Request request, Query query) {
        return respond(request, admin -> partitionsOf(describe(admin, query), admin));
    }

    Response partition(Request request, Query query) {
        return respond(
                request,
                admin ->
                        partitionsOf(describe(admin, query), admin)
                                .get(query.partition().orElseThrow()));
    }

    /** Holds no memory for reads, because the lookups can wait for an election. */
    Response offsets(Request request, Query query) {
        return clients.forRequest(
                request.client(),
                session -> {
                    AdminClient admin = session.admin();
                    TopicPartition partition =
                            new TopicPartition(
                                    describe(admin, query).topic(),
                                    query.partition().orElseThrow());
                    return json(
                            new TreeMap<>(
                                    Map.of(
                                            "beginning_offset",
                                                    admin.listOffset(
                                                                    partition,
                                                                    new ListOffsets.At.Earliest())
                                                            .offset(),
                                            "end_offset",
                                                    admin.listOffset(
                                                                    partition,
                                                                    new ListOffsets.At.Latest())
                                                            .offset())));
                });
    }

    Response brokers(Request request) {
        return respond(
                request,
                admin ->
                        Map.of(
                                "brokers",
                                admin.describeCluster().nodes().stream()
                                        .filter(node -> node.state().equals("up"))
                                        .map(DescribeCluster.Node::brokerId)
                                        .toList()));
    }

    private Response respond(Request request, Function<AdminClient, Object> body) {
        return clients.forRequest(
                request.client(),
                session ->
                        memory.forRead(
                                request.client(), 0, _ -> json(body.apply(session.admin()))));
    }

    private static DescribeTopic.Response describe(AdminClient admin, Query query) {
        DescribeTopic.Response topic = admin.describeTopic(query.variable("topic"));
        query.partition().ifPresent(TopicLayout.of(topic)::checkPartition);
        return topic;
    }

    private static List<Partition> partitionsOf(DescribeTopic.Response topic, AdminClient admin) {
        Map<String, Integer> brokerIds =
                admin.describeCluster().nodes().stream()
                        .collect(
                                Collectors.toMap(
                                        DescribeCluster.Node::id, DescribeCluster.Node::brokerId));
        return topic.partitions().stream().map(each -> withIds(each, brokerIds)).toList();
    }

    private static Partition withIds(
            DescribeTopic.Partition partition, Map<String, Integer> brokerIds) {
        List<Map<String, Object>> replicas = new ArrayList<>();
        for (String node : partition.replicas()) {
            replicas.add(
                    new TreeMap<>(
                            Map.of(
                                    "broker", brokerIds.getOrDefault(node, NO_BROKER),
                                    "leader", partition.leaderNodeId().equals(Optional.of(node)),
                                    "in_sync", partition.isr().contains(node))));
        }
        return new Partition(
                partition.partition(),
                partition.leaderNodeId().map(brokerIds::get).orElse(NO_BROKER),
                replicas);
    }

    private static Response json(Object value) {
        return Response.of(200, MEDIA_TYPE, JsonText.of(value));
    }
}
