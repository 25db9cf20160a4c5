package io.mlog.kafka.records;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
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
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.ProduceCommand.PartitionBatches;
import io.mlog.services.text.Redaction;
import io.mlog.services.topics.TopicService;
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
 * Builds the response to one Produce request. Every partition gets its entry immediately, whether
 * it is rejected or waits for the record service, so that the response has the request's order.
 * Used by one thread at a time. Holds no reference to the request frame.
 */
final class ProduceResponseBuilder {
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

    /** The first error, which is reported by closing the connection if acks is 0. */
    private @Nullable String firstError;

    ProduceResponseBuilder(short acks, TopicService topics, BrokerAddresses addresses, Call call) {
        this.acks = acks;
        this.topics = topics;
        this.addresses = addresses;
        this.call = call;
    }

    /** Whether this broker may be about to lead a partition whose batches it would reject now. */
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
     * Adds an entry for each partition, and returns the command for those that are not rejected.
     */
    ProduceCommand command(ProduceRequest request, KafkaLimits limits) {
        Optional<Refusal> requestError = validate(request);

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
            Optional<Refusal> topicError =
                    requestError.isPresent() || name.isEmpty()
                            ? requestError
                            : rejectFormerName(topic, name.get()).or(() -> authorize(name.get()));
            long bytesBefore = sizeBytes;
            for (PartitionProduceData partition : topic.partitionData()) {
                PartitionProduceResponse entry =
                        new PartitionProduceResponse().setIndex(partition.index());
                partitions.add(entry);
                Optional<Refusal> partitionError =
                        topicError.isPresent() ? topicError : validate(topic, name, partition);
                if (partitionError.isPresent()) {
                    reject(entry, partitionError.get());
                    call.failed(name.orElse(""), partitionError.get().code());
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

    /** Completes the call as the request's acks require. */
    void send() {
        response.setThrottleTimeMs(call.charge(QuotaKey.PRODUCER_BYTE_RATE, sizeBytes));
        if (acks != 0) {
            call.reply(response);
        } else if (firstError == null) {
            call.completeWithoutResponse();
        } else {
            call.close(
                    "closing the connection to report a failed produce request with acks=0: "
                            + firstError);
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

    private Optional<Refusal> validate(ProduceRequest request) {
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

    /** The error message omits the topic name, which a client that sent a topic ID may not know. */
    private Optional<Refusal> authorize(String topic) {
        return call.allowsOnTopic(Operation.WRITE, topic)
                ? Optional.empty()
                : Optional.of(
                        new Refusal(
                                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                                call.caller().principal() + " is not allowed to WRITE this topic"));
    }

    /**
     * A client that sends a topic ID may still mean the name that the topic had before it was
     * renamed. The error makes the client refresh its metadata, and its next connection is
     * accepted. This check precedes the authorization, because clients do not retry after a denial.
     */
    private Optional<Refusal> rejectFormerName(TopicProduceData topic, String name) {
        if (call.version() < FIRST_WITH_TOPIC_IDS) {
            return Optional.empty();
        }
        MetadataImage image = topics.metadata();
        long sinceIndex = call.connection().firstProduceIndex(image.appliedIndex());
        KeptImage.Returned returned =
                image.kept().returned().isEmpty()
                        ? null
                        : image.kept().returned().get(TopicIds.of(topic.topicId()));
        if (returned == null
                || returned.index() <= sinceIndex
                || returned.formerName().equals(name)) {
            return Optional.empty();
        }
        call.connection().endAfterReply();
        return Optional.of(
                new Refusal(
                        ErrorCode.UNKNOWN_TOPIC_ID,
                        "the topic with the id %s has a new name; refresh the metadata"
                                .formatted(topic.topicId())));
    }

    private Optional<Refusal> validate(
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
        return BatchRules.validate(partition, call.version());
    }

    private Optional<String> name(TopicProduceData topic) {
        return call.version() < FIRST_WITH_TOPIC_IDS
                ? Optional.of(topic.name())
                : topics.metadata().topic(TopicIds.of(topic.topicId())).map(TopicImage::name);
    }

    private void reject(PartitionProduceResponse entry, Refusal error) {
        entry.setErrorCode(error.code()).setErrorMessage(error.message()).setBaseOffset(-1);
        rememberError("partition " + entry.index() + ": " + error.message());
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
            if (result.error() != ErrorCode.CONDITION_FAILED) {
                // Its number would be taken for INVALID_RECORD, which is a fault of the client.
                call.failed(result.partition().topic(), result.error().kafkaCode());
            }
            String reason = String.valueOf(result.message());
            rememberError(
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
                    .ifPresent(known -> redirectToLeader(entry, known));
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

    private void rememberError(String message) {
        if (firstError == null) {
            firstError = message;
        }
    }

    /**
     * Names the leader in the response, which saves the client a Metadata request (KIP-951). If
     * this broker returns NOT_LEADER although its own metadata names it as the leader, the broker
     * is isolated, and its metadata would keep sending the client back here. It then closes the
     * connection after the response, so that the client gets its metadata from another broker.
     */
    private void redirectToLeader(PartitionProduceResponse entry, PartitionImage known) {
        if (addresses.isSelf(known.leader())) {
            call.connection().endAfterReply();
        } else if (call.version() >= FIRST_WITH_LEADERS) {
            setCurrentLeader(entry, known);
        }
    }

    private void setCurrentLeader(PartitionProduceResponse entry, PartitionImage known) {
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
