package io.mlog.rpc;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.producer.SavedProducer;
import io.mlog.core.transaction.Transaction;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AbortInPartition;
import io.mlog.protocol.AbortTransaction;
import io.mlog.protocol.DescribeTransaction;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.ListTransactions;
import io.mlog.protocol.TransactionStatus;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.transactions.MarkerCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * ListTransactions, DescribeTransaction, AbortTransaction and AbortInPartition. None of them
 * creates {@code __transaction_state}.
 */
final class TransactionHandler {
    /** A list ends after about so many characters. */
    private static final int MAX_LIST_CHARS = 4 << 20;

    private static final int TRANSACTION_CHARS = 200;
    private static final int PARTITION_CHARS = 30;

    private static final Comparator<Transaction> OLDEST_OPEN_FIRST =
            Comparator.comparing((Transaction each) -> !each.state().isOpen())
                    .thenComparingLong(Transaction::startMs);

    private final Services services;

    TransactionHandler(Services services) {
        this.services = services;
    }

    void addTo(RequestHandlers requests) {
        requests.on(ListTransactions.Request.class, this::list)
                .on(DescribeTransaction.Request.class, this::describe)
                .on(AbortTransaction.Request.class, this::abort)
                .on(AbortInPartition.Request.class, this::abortInPartition);
    }

    /**
     * Answers for the partitions that were led before and after: clients conclude from what is not
     * listed.
     */
    private void list(ListTransactions.Request request, Call call) {
        List<PartitionImage> led =
                services.topics().metadata().topic(InternalTopics.TRANSACTION_STATE).stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(this::leads)
                        .toList();
        call.continueWhenDone(
                services.transactions().list(),
                all -> {
                    List<Transaction> wanted =
                            all.stream()
                                    .filter(each -> request.all() || each.state().isOpen())
                                    .sorted(OLDEST_OPEN_FIRST)
                                    .toList();
                    List<TransactionStatus> listed = fitting(wanted, self(call), call.caller());
                    call.answer(
                            new ListTransactions.Response(
                                    listed,
                                    wanted.size() - listed.size(),
                                    led.stream()
                                            .filter(this::leads)
                                            .map(TransactionHandler::name)
                                            .toList()));
                });
    }

    /** Asks the replica, which acts on the metadata a moment later. */
    private boolean leads(PartitionImage partition) {
        try {
            services.records()
                    .endOfEpoch(name(partition), partition.leaderEpoch(), partition.leaderEpoch());
            return true;
        } catch (MlogException notInThatEpoch) {
            return false;
        }
    }

    private static TopicPartition name(PartitionImage partition) {
        return new TopicPartition(InternalTopics.TRANSACTION_STATE, partition.partition());
    }

    static List<TransactionStatus> fitting(
            List<Transaction> transactions, String self, Caller caller) {
        List<TransactionStatus> listed = new ArrayList<>();
        long chars = 0;
        for (Transaction each : transactions) {
            if (chars > MAX_LIST_CHARS) {
                break;
            }
            if (!caller.may(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, each.id())) {
                continue;
            }
            listed.add(status(each, self, caller));
            chars += TRANSACTION_CHARS + each.id().length();
            for (TopicPartition partition : each.partitions()) {
                chars += PARTITION_CHARS + partition.topic().length();
            }
        }
        return listed;
    }

    private void describe(DescribeTransaction.Request request, Call call) {
        String id = request.transactionalId();
        atCoordinator(
                id,
                call,
                () ->
                        call.answerWhenDone(
                                services.transactions().describe(id),
                                found ->
                                        new DescribeTransaction.Response(
                                                status(found, self(call), call.caller()))));
    }

    private void abort(AbortTransaction.Request request, Call call) {
        String id = request.transactionalId();
        atCoordinator(
                id,
                call,
                () ->
                        call.answerWhenDone(
                                services.transactions().abort(id, request.startMs()),
                                _ -> new AbortTransaction.Response(true)));
    }

    private void atCoordinator(String id, Call call, Runnable answer) {
        call.continueWhenDone(
                coordinatorOf(id),
                coordinator -> {
                    if (coordinator == services.broker().brokerId()) {
                        answer.run();
                    } else {
                        AdvertisedNodes nodes = nodes(call);
                        call.answer(
                                new ErrorResponse(
                                        ErrorCode.NOT_COORDINATOR,
                                        "%s coordinates transactional id '%s'"
                                                .formatted(nodes.nodeId(coordinator), id),
                                        nodes.address(coordinator),
                                        true));
                    }
                });
    }

    private CompletableFuture<Integer> coordinatorOf(String id) {
        if (hasTransactions(services.topics().metadata())) {
            return services.transactions().coordinatorOf(id);
        }
        MlogException none =
                new MlogException(
                        ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
                        "there is no transactional id '"
                                + id
                                + "': this cluster has not used transactions");
        return services.topics()
                .caughtUp()
                .thenCompose(image ->
                        hasTransactions(image)
                                ? services.transactions().coordinatorOf(id)
                                : CompletableFuture.failedFuture(none));
    }

    private static boolean hasTransactions(MetadataImage image) {
        return image.topic(InternalTopics.TRANSACTION_STATE).isPresent();
    }

    private void abortInPartition(AbortInPartition.Request request, Call call) {
        TopicPartition partition = new TopicPartition(request.topic(), request.partition());
        for (SavedProducer producer : services.records().producers(partition, Integer.MAX_VALUE)) {
            if (producer.transaction()
                    .filter(open -> open.firstOffset() == request.firstOffset())
                    .isPresent()) {
                MarkerCommand abort =
                        new MarkerCommand(
                                partition,
                                producer.producerId(),
                                producer.epoch(),
                                false,
                                producer.coordinatorEpoch(),
                                false,
                                MarkerCommand.NO_SERIAL);
                call.answerWhenDone(
                        services.transactions().write(abort),
                        _ -> new AbortInPartition.Response(producer.producerId()));
                return;
            }
        }
        call.refuse(
                ErrorCode.INVALID_TXN_STATE,
                "no open transaction begins at offset %d of %s"
                        .formatted(request.firstOffset(), partition));
    }

    private static TransactionStatus status(Transaction transaction, String self, Caller caller) {
        return new TransactionStatus(
                transaction.id(),
                self,
                transaction.state().kafkaName(),
                transaction.producerId(),
                transaction.epoch(),
                transaction.startMs() < 0
                        ? OptionalLong.empty()
                        : OptionalLong.of(transaction.startMs()),
                transaction.timeoutMs(),
                transaction.partitions().stream()
                        .filter(each -> caller.sees(each.topic()))
                        .toList());
    }

    private String self(Call call) {
        return nodes(call).nodeId(services.broker().brokerId());
    }

    private AdvertisedNodes nodes(Call call) {
        return new AdvertisedNodes(services.broker(), services.topics().metadata(), call);
    }
}
