package io.mlog.kafka.transactions;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.kafka.transactions.AddPartitionsToTxnRequest.Entry;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.TransactionService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * AddPartitionsToTxn: a client adds all of its partitions or none; a leader asks for each by
 * itself. Answers in the order of the request.
 */
public final class AddPartitionsToTxnHandler implements ApiHandler<AddPartitionsToTxnRequest> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 5);

    private final TransactionService transactions;
    private final TopicService topics;

    /** The error number for each partition of an entry. */
    private interface Verdict {
        CompletableFuture<Short> of(String topic, int index);
    }

    public AddPartitionsToTxnHandler(TransactionService transactions, TopicService topics) {
        this.transactions = transactions;
        this.topics = topics;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AddPartitionsToTxnRequest parse(Readable request, short version) {
        return AddPartitionsToTxnRequest.read(request, version);
    }

    @Override
    public void handle(AddPartitionsToTxnRequest request, Call call) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        if (call.version() >= AddPartitionsToTxnRequest.FIRST_OF_BROKERS
                && !call.allowsAsBroker()) {
            call.reply(response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
            return;
        }
        List<CompletableFuture<Void>> filled = new ArrayList<>();
        for (Entry entry : request.entries()) {
            if (call.version() < AddPartitionsToTxnRequest.FIRST_OF_BROKERS) {
                filled.addAll(
                        fill(response.resultsByTopicV3AndBelow(), entry, forClient(entry, call)));
            } else {
                AddPartitionsToTxnResult result =
                        new HashedByIdentity.JoinedTransaction()
                                .setTransactionalId(entry.producer().transactionalId());
                response.resultsByTransaction().add(result);
                filled.addAll(fill(result.topicResults(), entry, forLeader(entry)));
            }
        }
        call.replyWhen(ServiceFutures.all(filled).thenApply(all -> response));
    }

    private Verdict forClient(Entry entry, Call call) {
        if (!call.caller()
                .check(
                        Operation.WRITE,
                        ResourceType.TRANSACTIONAL_ID,
                        entry.producer().transactionalId())) {
            return (topic, index) ->
                    CompletableFuture.completedFuture(
                            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        }
        MetadataImage image = topics.metadata();
        List<TopicPartition> partitions = new ArrayList<>();
        for (NamedPartitions named : entry.topics()) {
            for (int index : named.partitions()) {
                if (!call.allowsOnTopic(Operation.WRITE, named.topic())
                        || !exists(image, named.topic(), index)) {
                    return noneAdded(image, call.caller());
                }
                partitions.add(new TopicPartition(named.topic(), index));
            }
        }
        CompletableFuture<Short> added =
                Outcomes.of(
                        () -> transactions.add(entry.producer(), partitions),
                        call.version() >= Outcomes.FIRST_WITH_FENCED);
        return (topic, index) -> added;
    }

    private static Verdict noneAdded(MetadataImage image, Caller caller) {
        return (topic, index) -> {
            Errors ifAllowed =
                    exists(image, topic, index)
                            ? Errors.OPERATION_NOT_ATTEMPTED
                            : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            boolean allowed = caller.may(Operation.WRITE, ResourceType.TOPIC, topic);
            return CompletableFuture.completedFuture(
                    (allowed ? ifAllowed : Errors.TOPIC_AUTHORIZATION_FAILED).code());
        };
    }

    private static boolean exists(MetadataImage image, String topic, int index) {
        return index >= 0 && image.partition(new TopicPartition(topic, index)).isPresent();
    }

    private Verdict forLeader(Entry entry) {
        TransactionalProducer producer = entry.producer();
        return (topic, index) ->
                Outcomes.of(
                        () ->
                                transactions.enlist(
                                        new Enlistment(
                                                producer.transactionalId(),
                                                producer.producerId(),
                                                producer.epoch(),
                                                NamedPartitions.partition(topic, index),
                                                !entry.verifyOnly(),
                                                entry.topicId())),
                        true);
    }

    private static List<CompletableFuture<Void>> fill(
            AddPartitionsToTxnTopicResultCollection results, Entry entry, Verdict verdict) {
        List<CompletableFuture<Void>> filled = new ArrayList<>();
        for (NamedPartitions named : entry.topics()) {
            AddPartitionsToTxnTopicResult topic =
                    new HashedByIdentity.JoinedTopic().setName(named.topic());
            results.add(topic);
            for (int index : named.partitions()) {
                AddPartitionsToTxnPartitionResult partition =
                        new HashedByIdentity.JoinedPartition().setPartitionIndex(index);
                topic.resultsByPartition().add(partition);
                filled.add(
                        verdict.of(named.topic(), index)
                                .thenAccept(partition::setPartitionErrorCode));
            }
        }
        return filled;
    }
}
