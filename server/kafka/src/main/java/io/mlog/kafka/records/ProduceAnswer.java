package io.mlog.kafka.records;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.PartitionProduced;
import io.mlog.services.ProduceCommand;
import io.mlog.services.ProduceCommand.PartitionBatches;
import io.mlog.services.TopicService;
import io.mlog.services.text.Redaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The answer to one Produce while it is being built: every partition of the request gets its entry
 * at once, refused or waiting for the record service, so that the answer has the request's order.
 * Used by one thread after the other; holds no reference to the frame.
 */
final class ProduceAnswer {
    private static final int FIRST_WITH_TOPIC_IDS = 13;
    private static final int FIRST_WITH_LEADERS = 10;
    private static final int FIRST_WITH_ABORTABLE = 11;
    private static final int FIRST_THAT_ADDS_TO_TRANSACTIONS = 12;

    private final TopicService topics;
    private final BrokerAddresses addresses;
    private final Call call;
    private final ProduceResponseData response = new ProduceResponseData();
    private final List<PartitionProduceResponse> waiting = new ArrayList<>(1);
    private final short acks;
    private long sizeBytes;

    /** The first refusal, for a client that requested no reply. */
    private @Nullable String problem;

    ProduceAnswer(short acks, TopicService topics, BrokerAddresses addresses, Call call) {
        this.acks = acks;
        this.topics = topics;
        this.addresses = addresses;
        this.call = call;
    }

    /** Whether this broker may be about to lead a partition that it would have to refuse now. */
    boolean awaitsLeadership(ProduceRequest request) {
        if (!topics.isApplyingMetadata()) {
            return false;
        }
        for (TopicProduceData topic : request.topics()) {
            String name = name(topic).orElse(null);
            for (PartitionProduceData partition : topic.partitionData()) {
                if (name != null
                        && partition.index() >= 0
                        && topics.mayLeadSoon(new TopicPartition(name, partition.index()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Adds an entry for every partition; the command has the partitions that are not refused here.
     */
    ProduceCommand command(ProduceRequest request, KafkaLimits limits) {
        Optional<Refusal> ofAll = refusal(request);

        List<PartitionBatches> batches = new ArrayList<>(1);
        TopicProduceResponseCollection entries =
                new TopicProduceResponseCollection(request.topics().size());
        for (TopicProduceData topic : request.topics()) {
            List<PartitionProduceResponse> partitions =
                    new ArrayList<>(topic.partitionData().size());
            entries.add(
                    new HashedByIdentity.ProducedTopic()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitionResponses(partitions));
            Optional<String> name = name(topic);
            Optional<Refusal> refusal =
                    ofAll.isPresent() || name.isEmpty() ? ofAll : denied(name.get());
            long bytesBefore = sizeBytes;
            for (PartitionProduceData partition : topic.partitionData()) {
                PartitionProduceResponse entry =
                        new PartitionProduceResponse().setIndex(partition.index());
                partitions.add(entry);
                Optional<Refusal> refused =
                        refusal.isPresent() ? refusal : refusal(topic, name, partition);
                if (refused.isPresent()) {
                    refuse(entry, refused.get());
                    call.failed(name.orElse(""), refused.get().code());
                } else {
                    waiting.add(entry);
                    sizeBytes += partition.records().sizeInBytes();
                    batches.add(
                            new PartitionBatches(
                                    new TopicPartition(name.orElseThrow(), partition.index()),
                                    ((MemoryRecords) partition.records()).buffer(),
                                    limits.maxBatchesPerPartition()));
                }
            }
            // Counting an unknown name would let one client fill the table.
            if (sizeBytes > bytesBefore
                    && topics.metadata().topicsByName().containsKey(name.orElseThrow())) {
                call.connection().activity().produced(name.orElseThrow(), sizeBytes - bytesBefore);
            }
        }
        response.setResponses(entries);
        int timeoutMs = Math.clamp(request.timeoutMs(), 0, limits.maxProduceTimeoutMs());
        return new ProduceCommand(
                acks(acks).orElse(Acks.ALL),
                timeoutMs,
                batches,
                transaction(request.transactionalId()),
                call.caller());
    }

    private ProduceCommand.@Nullable InTransaction transaction(@Nullable String id) {
        return id == null
                ? null
                : new ProduceCommand.InTransaction(
                        id, call.version() >= FIRST_THAT_ADDS_TO_TRANSACTIONS);
    }

    /** Fills the waiting entries, in the command's order. */
    void fill(List<PartitionProduced> produced) {
        if (produced.size() != waiting.size()) {
            throw new IllegalStateException(
                    produced.size() + " results for " + waiting.size() + " partitions");
        }
        for (int i = 0; i < produced.size(); i++) {
            fill(waiting.get(i), produced.get(i));
        }
    }

    /** Answers the call as the client's acks require. */
    void send() {
        response.setThrottleTimeMs(call.charge(QuotaKey.PRODUCER_BYTE_RATE, sizeBytes));
        if (acks != 0) {
            call.reply(response);
        } else if (problem == null) {
            call.nothing();
        } else {
            call.close(
                    "closing the connection to report a failed produce request with acks=0: "
                            + problem);
        }
    }

    private static Optional<Acks> acks(short acks) {
        return switch (acks) {
            case -1 -> Optional.of(Acks.ALL);
            case 0 -> Optional.of(Acks.NONE);
            case 1 -> Optional.of(Acks.LEADER);
            default -> Optional.empty();
        };
    }

    private Optional<Refusal> refusal(ProduceRequest request) {
        if (acks(request.acks()).isEmpty()) {
            return Optional.of(
                    new Refusal(
                            ErrorCode.INVALID_REQUIRED_ACKS,
                            "acks is " + request.acks() + "; it can be 0, 1 or -1 (all)"));
        }
        String id = request.transactionalId();
        return id == null
                ? Optional.empty()
                : Refusal.unlessAllowed(
                        call.caller(), Operation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
    }

    /** The message has no name, which a client that sent an id may not know. */
    private Optional<Refusal> denied(String topic) {
        return call.allowsOnTopic(Operation.WRITE, topic)
                ? Optional.empty()
                : Optional.of(
                        new Refusal(
                                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                                call.caller().principal() + " is not allowed to WRITE this topic"));
    }

    private Optional<Refusal> refusal(
            TopicProduceData topic, Optional<String> name, PartitionProduceData partition) {
        if (name.isEmpty()) {
            return Optional.of(
                    new Refusal(
                            ErrorCode.UNKNOWN_TOPIC_ID,
                            "no topic has the id " + topic.topicId() + "; refresh the metadata"));
        }
        if (partition.index() < 0) {
            return Optional.of(
                    new Refusal(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "partition " + partition.index() + " is negative"));
        }
        return BatchRules.broken(partition, call.version());
    }

    private Optional<String> name(TopicProduceData topic) {
        return call.version() < FIRST_WITH_TOPIC_IDS
                ? Optional.of(topic.name())
                : topics.metadata().topic(TopicIds.of(topic.topicId())).map(TopicImage::name);
    }

    private void refuse(PartitionProduceResponse entry, Refusal refusal) {
        entry.setErrorCode(refusal.code()).setErrorMessage(refusal.message()).setBaseOffset(-1);
        remember("partition " + entry.index() + ": " + refusal.message());
    }

    private void fill(PartitionProduceResponse entry, PartitionProduced result) {
        boolean tooNew =
                result.error() == ErrorCode.TRANSACTION_ABORTABLE
                        && call.version() < FIRST_WITH_ABORTABLE;
        entry.setErrorCode(
                        KafkaErrors.toClients(
                                tooNew ? ErrorCode.INVALID_TXN_STATE : result.error()))
                .setErrorMessage(result.message())
                .setBaseOffset(result.baseOffset())
                .setLogAppendTimeMs(result.logAppendTimeMs())
                .setLogStartOffset(result.logStartOffset());
        if (result.error() != ErrorCode.NONE) {
            entry.setRecordErrors(recordErrors(result));
            call.failed(result.partition().topic(), result.error().kafkaCode());
            String reason = String.valueOf(result.message());
            remember(
                    result.partition()
                            + ": "
                            + result.error()
                            + ": "
                            + (result.error() == ErrorCode.INVALID_RECORD
                                    ? Redaction.sensitive(reason)
                                    : reason));
        }
        if (result.error() == ErrorCode.NOT_LEADER) {
            topics.metadata()
                    .partition(result.partition())
                    .ifPresent(known -> showElsewhere(entry, known));
        }
    }

    private static List<BatchIndexAndErrorMessage> recordErrors(PartitionProduced result) {
        return result.badRecords().stream()
                .map(bad ->
                        new BatchIndexAndErrorMessage()
                                .setBatchIndex(bad.index())
                                .setBatchIndexErrorMessage(bad.reason()))
                .toList();
    }

    private void remember(String refusal) {
        if (problem == null) {
            problem = refusal;
        }
    }

    /**
     * Names the leader in the answer, which saves the client a Metadata request (KIP-951). When
     * this broker refuses although its own metadata names it as leader, it is cut off from the
     * others, and that metadata would send the client here again and again. Then it ends the
     * connection, so that the client asks another broker.
     */
    private void showElsewhere(PartitionProduceResponse entry, PartitionImage known) {
        if (addresses.isSelf(known.leader())) {
            call.connection().endAfterReply();
        } else if (call.version() >= FIRST_WITH_LEADERS) {
            tellLeader(entry, known);
        }
    }

    private void tellLeader(PartitionProduceResponse entry, PartitionImage known) {
        int leader = known.leader();
        entry.setCurrentLeader(
                new LeaderIdAndEpoch().setLeaderId(leader).setLeaderEpoch(known.leaderEpoch()));
        if (response.nodeEndpoints().find(leader) == null) {
            addresses
                    .byId(leader, topics.metadata(), call.connection())
                    .ifPresent(node -> response.nodeEndpoints().add(endpoint(node)));
        }
    }

    private static NodeEndpoint endpoint(BrokerAddresses.Node node) {
        return new NodeEndpoint()
                .setNodeId(node.id())
                .setHost(node.address().host())
                .setPort(node.address().port())
                .setRack(node.rack());
    }
}
