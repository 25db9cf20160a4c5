package io.mlog.groups.coordinator;

import io.mlog.groups.TopicCreation;
import io.mlog.groups.journal.GroupJournal;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicName;
import io.mlog.services.groups.GroupCaller;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/**
 * Heartbeats of Kafka Streams applications (KIP-1071): the coordinator assigns their tasks, and
 * tells in statuses why there are none yet. This class looks at the names of the topics before, has
 * the missing topics created after, and makes the statuses say what happens with them. Any thread.
 */
final class StreamsHeartbeats {
    private static final byte MISSING_SOURCE_TOPICS =
            StreamsGroupHeartbeatResponse.Status.MISSING_SOURCE_TOPICS.code();
    private static final byte MISSING_INTERNAL_TOPICS =
            StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();
    private static final byte INCORRECTLY_PARTITIONED_TOPICS =
            StreamsGroupHeartbeatResponse.Status.INCORRECTLY_PARTITIONED_TOPICS.code();
    private static final byte ASSIGNMENT_DELAYED =
            StreamsGroupHeartbeatResponse.Status.ASSIGNMENT_DELAYED.code();

    /**
     * Most configs of one topic, several times what there are. Kafka keeps them in a hash table
     * that a client can make slow on purpose (decision 11).
     */
    private static final int MAX_CONFIGS = 64;

    private static final int FAILURES_NAMED = 3;

    /** Between two attempts to create a topic. */
    private static final long PAUSE_IN_INTERVALS = 2;

    private final JournaledRequests requests;
    private final GroupJournal journal;
    private final ApplicationTopics applicationTopics;
    private final SourceTopicWaits sourceTopics;

    StreamsHeartbeats(
            JournaledRequests requests,
            GroupJournal journal,
            TopicCreation creation,
            LongSupplier nowMs) {
        this.requests = requests;
        this.journal = journal;
        this.applicationTopics = new ApplicationTopics(creation, nowMs);
        this.sourceTopics = new SourceTopicWaits(nowMs);
    }

    CompletableFuture<StreamsGroupHeartbeatResponseData> answer(
            StreamsGroupHeartbeatRequestData request, CallerContext caller) {
        try {
            if (request.topology() != null) {
                check(request.topology());
            }
        } catch (MlogException refusal) {
            return CompletableFuture.completedFuture(
                    new StreamsGroupHeartbeatResponseData()
                            .setErrorCode(Errors.STREAMS_INVALID_TOPOLOGY.code())
                            .setErrorMessage(refusal.reason()));
        }
        return requests.heartbeat(request, caller)
                .thenApply(result -> answer(request, result, caller.caller()));
    }

    private static void check(Topology topology) {
        for (Subtopology part : topology.subtopologies()) {
            topics(part).forEach(StreamsHeartbeats::check);
            Stream.concat(
                            part.repartitionSourceTopics().stream(),
                            part.stateChangelogTopics().stream())
                    .forEach(StreamsHeartbeats::check);
        }
    }

    private static void check(String topic) {
        InternalTopics.refuse(topic, "a Kafka Streams application cannot read or write it");
        TopicName.check(topic);
    }

    private static void check(TopicInfo topic) {
        int configs = topic.topicConfigs().size();
        if (configs > MAX_CONFIGS) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "topic '%s' has %d configs; the limit is %d"
                            .formatted(topic.name(), configs, MAX_CONFIGS));
        }
    }

    private StreamsGroupHeartbeatResponseData answer(
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResult result,
            GroupCaller client) {
        StreamsGroupHeartbeatResponseData answer = result.data();
        SortedMap<String, String> failures =
                applicationTopics.create(
                        result.creatableTopics().values(),
                        client,
                        PAUSE_IN_INTERVALS * answer.heartbeatIntervalMs());
        List<Status> statuses = answer.status() == null ? List.of() : answer.status();
        if (statuses.stream().noneMatch(status -> status.statusCode() == MISSING_SOURCE_TOPICS)) {
            sourceTopics.ended(request.memberId());
        }
        String lacking = "";
        for (Status status : statuses) {
            if (status.statusCode() == MISSING_SOURCE_TOPICS) {
                lacking = status.statusDetail();
                if (sourceTopics.goesOn(request.memberId(), answer.heartbeatIntervalMs())) {
                    status.setStatusCode(ASSIGNMENT_DELAYED);
                }
            } else if (status.statusCode() == MISSING_INTERNAL_TOPICS && !failures.isEmpty()) {
                lacking = status.statusDetail() + "; " + described(failures);
                status.setStatusDetail(lacking);
            } else if (status.statusCode() == INCORRECTLY_PARTITIONED_TOPICS) {
                lacking = status.statusDetail();
            }
        }
        journal.lacks(request.groupId(), lacking);
        return answer;
    }

    private static String described(SortedMap<String, String> failures) {
        int more = failures.size() - FAILURES_NAMED;
        return failures.entrySet().stream()
                .limit(FAILURES_NAMED)
                .map(each -> each.getKey() + " cannot be created: " + each.getValue())
                .collect(Collectors.joining("; ", "", more > 0 ? "; and " + more + " more" : ""));
    }

    /** Every topic that a part of a topology reads or writes. */
    static Stream<String> topics(Subtopology part) {
        return Stream.of(
                        part.sourceTopics().stream(),
                        part.repartitionSinkTopics().stream(),
                        part.repartitionSourceTopics().stream().map(TopicInfo::name),
                        part.stateChangelogTopics().stream().map(TopicInfo::name))
                .flatMap(names -> names);
    }
}
