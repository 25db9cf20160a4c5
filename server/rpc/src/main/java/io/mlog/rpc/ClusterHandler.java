package io.mlog.rpc;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AwaitMetadata;
import io.mlog.protocol.DescribeClock;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeQuorum;
import io.mlog.protocol.FindRaftLeader;
import io.mlog.protocol.FindTopicLeader;
import io.mlog.protocol.InitProducer;
import io.mlog.services.Services;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.security.Caller;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * FindTopicLeader, FindRaftLeader, DescribeCluster, DescribeQuorum, DescribeClock, AwaitMetadata
 * and InitProducer.
 */
final class ClusterHandler {
    private final Services services;
    private final InstantSource clock;

    /** Counting takes milliseconds of an event loop, and an open console asks again and again. */
    private final FromImage<Map<Integer, ReplicaCounts>> replicaCounts =
            new FromImage<>(ReplicaCounts::byBroker);

    ClusterHandler(Services services, InstantSource clock) {
        this.clock = clock;
        this.services = services;
    }

    void addTo(RequestHandlers requests) {
        requests.on(FindTopicLeader.Request.class, this::findTopicLeader)
                .on(FindRaftLeader.Request.class, (_, call) -> findRaftLeader(call))
                .on(DescribeCluster.Request.class, (_, call) -> describe(call))
                .on(DescribeQuorum.Request.class, this::describeQuorum)
                .on(DescribeClock.Request.class, (_, call) -> describeClock(call))
                .on(AwaitMetadata.Request.class, this::awaitMetadata)
                .on(InitProducer.Request.class, (_, call) -> initProducer(call));
    }

    void findTopicLeader(FindTopicLeader.Request request, Call call) {
        MetadataImage image = services.topics().metadata();
        TopicPartition wanted = new TopicPartition(request.topic(), request.partition());
        if (image.partition(wanted).isPresent()) {
            call.answer(topicLeader(wanted, image, call));
        } else {
            call.answerWhenDone(
                    services.topics().caughtUp(), newer -> topicLeader(wanted, newer, call));
        }
    }

    private FindTopicLeader.Response topicLeader(
            TopicPartition wanted, MetadataImage image, Call call) {
        PartitionImage partition =
                image.partition(wanted)
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "there is no partition " + wanted));
        AdvertisedNodes nodes = nodes(image, call);
        return new FindTopicLeader.Response(
                nodes.leaderNodeId(partition).orElseThrow(() -> noLeaderOf(wanted)),
                nodes.leaderAddress(partition).orElseThrow(() -> noLeaderOf(wanted)));
    }

    void findRaftLeader(Call call) {
        MetadataImage image = services.topics().metadata();
        String leader =
                services.broker().raftLeaderNodeId().orElseThrow(ClusterHandler::noRaftLeader);
        call.answer(
                new FindRaftLeader.Response(
                        leader,
                        nodes(image, call)
                                .address(leader)
                                .orElseThrow(ClusterHandler::noRaftLeader)));
    }

    void describe(Call call) {
        MetadataImage image = services.topics().metadata();
        BrokerService broker = services.broker();
        AdvertisedNodes nodes = nodes(image, call);
        Map<Integer, ReplicaCounts> counts = replicaCounts.of(image);
        Map<Integer, Long> lags = image.brokers().size() > 1 ? services.records().lags() : Map.of();
        call.answer(
                new DescribeCluster.Response(
                        broker.clusterId(),
                        image.brokers().values().stream()
                                .sorted(Comparator.comparingInt(BrokerImage::id))
                                .map(each ->
                                        node(
                                                each,
                                                counts.getOrDefault(each.id(), ReplicaCounts.NONE),
                                                lag(lags.get(each.id())),
                                                nodes,
                                                call.caller()))
                                .toList(),
                        new DescribeCluster.Raft(
                                broker.raftLeaderNodeId(), broker.raftTerm(), broker.raftVoters()),
                        broker.clusterName()));
    }

    void describeQuorum(DescribeQuorum.Request request, Call call) {
        call.answerWhenDone(
                services.broker().quorum(!request.leaderOnly()), ClusterHandler::described);
    }

    private static DescribeQuorum.Response described(QuorumView quorum) {
        return new DescribeQuorum.Response(
                quorum.leadership().leader().orElseThrow(ClusterHandler::noRaftLeader).nodeId(),
                quorum.leadership().term(),
                quorum.commitIndex(),
                quorum.members().stream()
                        .map(member ->
                                new DescribeQuorum.Member(
                                        member.id().nodeId(),
                                        member.id().directoryId(),
                                        member.address(),
                                        member.voter(),
                                        member.matchIndex(),
                                        member.silentMs()))
                        .toList());
    }

    void describeClock(Call call) {
        call.answer(
                new DescribeClock.Response(
                        services.broker().brokerId(),
                        clock.millis(),
                        services.broker().trustedTimeMs()));
    }

    void awaitMetadata(AwaitMetadata.Request request, Call call) {
        call.answerWhenDone(
                services.topics().actedOn(request.index(), request.timeoutMs()),
                AwaitMetadata.Response::new);
    }

    void initProducer(Call call) {
        call.answerWhenDone(
                services.broker().newProducerId(),
                producer ->
                        new InitProducer.Response(producer.producerId(), producer.producerEpoch()));
    }

    private static OptionalLong lag(@Nullable Long records) {
        return records == null ? OptionalLong.empty() : OptionalLong.of(records);
    }

    private DescribeCluster.Node node(
            BrokerImage broker,
            ReplicaCounts counts,
            OptionalLong lag,
            AdvertisedNodes nodes,
            Caller caller) {
        boolean voter = services.broker().raftVoters().contains(broker.nodeId());
        return new DescribeCluster.Node(
                broker.nodeId(),
                broker.id(),
                nodes.address(broker.id()).orElse(broker.rpcAddress()),
                state(broker),
                broker.version(),
                voter ? List.of("broker", "voter") : List.of("broker"),
                counts.replicas(),
                counts.leads(),
                counts.outOfSync(),
                lag,
                broker.id() == services.broker().brokerId()
                        ? Optional.of(problems(caller))
                        : Optional.empty(),
                broker.leaving());
    }

    private String state(BrokerImage broker) {
        if (!services.broker().isThere(broker.nodeId())) {
            return "failed";
        }
        if (broker.fenced()) {
            return "fenced";
        }
        return broker.shuttingDown() ? "stopping" : "up";
    }

    private AdvertisedNodes nodes(MetadataImage image, Call call) {
        return new AdvertisedNodes(services.broker(), image, call);
    }

    private static MlogException noLeaderOf(TopicPartition partition) {
        return new MlogException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                partition + " currently has no leader; try again shortly");
    }

    private static MlogException noRaftLeader() {
        return new MlogException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "the cluster currently has no controller; try again shortly");
    }

    /** They may name topics, so others only learn that there are some. */
    private List<String> problems(Caller caller) {
        List<String> all = services.broker().health().sentences();
        return all.isEmpty()
                        || caller.may(
                                Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                ? all
                : List.of(
                        "this broker reports problems; viewing them requires DESCRIBE on the cluster");
    }
}
