package io.mlog.kafka.admin;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.CommandResult.PartitionResult.Changed;
import io.mlog.core.metadata.command.CommandResult.PartitionResult.Unchanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.PlacementService;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * ElectLeaders: the answer has a result for each named partition; for a request for all partitions
 * only those that got another leader.
 */
public final class ElectLeadersHandler implements ApiHandler<ElectLeadersRequest> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.ELECT_LEADERS, 0, 2);

    private final PlacementService placement;

    public ElectLeadersHandler(PlacementService placement) {
        this.placement = placement;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public ElectLeadersRequest parse(Readable request, short version) {
        return ElectLeadersRequest.read(request, version);
    }

    @Override
    public void handle(ElectLeadersRequest request, Call call) {
        Answer answer = new Answer();
        if (request.topics() != null) {
            request.topics().forEach(answer::open);
            if (answer.wanted.isEmpty()) {
                call.reply(answer.response); // the service takes an empty list as all
                return;
            }
        }
        call.replyWhen(
                ServiceFutures.settleChange(
                        () -> {
                            call.caller().requireCluster(Operation.ALTER);
                            return placement.elect(
                                    call.caller(), request.election(), answer.wanted);
                        },
                        answer::filled,
                        refusal -> answer.refused(refusal, call.version())));
    }

    /** The response while it is being built. */
    private static final class Answer {
        private static final int FIRST_WITH_ERROR = 1;

        private final ElectLeadersResponseData response = new ElectLeadersResponseData();
        private final List<TopicPartition> wanted = new ArrayList<>();
        private final List<PartitionResult> waiting = new ArrayList<>();

        void open(NamedPartitions topic) {
            ReplicaElectionResult entry = new ReplicaElectionResult().setTopic(topic.topic());
            response.replicaElectionResults().add(entry);
            for (int index : topic.partitions()) {
                PartitionResult result = new PartitionResult().setPartitionId(index);
                entry.partitionResult().add(result);
                if (index < 0) {
                    refuse(
                            result,
                            new Refusal(
                                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                    "partition " + index + " does not exist"));
                } else {
                    wanted.add(new TopicPartition(topic.topic(), index));
                    waiting.add(result);
                }
            }
        }

        ElectLeadersResponseData filled(List<CommandResult.PartitionResult> results) {
            for (int i = 0; i < results.size(); i++) {
                switch (results.get(i)) {
                    case Changed(TopicPartition name, PartitionImage image) -> {
                        if (wanted.isEmpty()) {
                            add(name);
                        }
                    }
                    case Unchanged(ErrorCode code, String message) ->
                            refuse(waiting.get(i), new Refusal(code, message));
                }
            }
            return response;
        }

        /** Changed partitions arrive topic by topic. */
        private void add(TopicPartition name) {
            List<ReplicaElectionResult> topics = response.replicaElectionResults();
            if (topics.isEmpty() || !topics.getLast().topic().equals(name.topic())) {
                topics.add(new ReplicaElectionResult().setTopic(name.topic()));
            }
            topics.getLast()
                    .partitionResult()
                    .add(new PartitionResult().setPartitionId(name.partition()));
        }

        /** The first version has room for errors of partitions only. */
        ElectLeadersResponseData refused(Refusal refusal, short version) {
            if (version >= FIRST_WITH_ERROR) {
                return new ElectLeadersResponseData().setErrorCode(refusal.code());
            }
            waiting.forEach(result -> refuse(result, refusal));
            return response;
        }

        private static void refuse(PartitionResult result, Refusal refusal) {
            result.setErrorCode(refusal.code()).setErrorMessage(refusal.message());
        }
    }
}
