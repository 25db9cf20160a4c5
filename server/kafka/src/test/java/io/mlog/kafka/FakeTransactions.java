package io.mlog.kafka;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.Enlistment;
import io.mlog.services.MarkerCommand;
import io.mlog.services.ProducerIdentity;
import io.mlog.services.TransactionService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Notes what it is asked, and agrees unless a test has set a refusal. */
final class FakeTransactions implements TransactionService {
    static final ProducerIdentity NEXT = new ProducerIdentity(7000, (short) 3);

    /** The arguments of all calls. */
    final List<Object> asked = new ArrayList<>();

    final List<Transaction> known = new ArrayList<>();
    ErrorCode refusal = ErrorCode.NONE;

    private CompletableFuture<Void> note(Object... arguments) {
        asked.addAll(List.of(arguments));
        return refusal == ErrorCode.NONE
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new MlogException(refusal, "refused by the test"));
    }

    @Override
    public CompletableFuture<Integer> coordinatorOf(String id) {
        return note(id).thenApply(agreed -> FakeBroker.ID);
    }

    @Override
    public CompletableFuture<ProducerIdentity> init(TransactionalProducer producer, int timeoutMs) {
        return note(producer, timeoutMs).thenApply(agreed -> NEXT);
    }

    @Override
    public CompletableFuture<Void> add(
            TransactionalProducer producer, List<TopicPartition> partitions) {
        return note(producer, partitions);
    }

    @Override
    public CompletableFuture<Void> addOffsets(TransactionalProducer producer, String group) {
        return note(producer, group);
    }

    @Override
    public CompletableFuture<Void> enlist(Enlistment enlistment) {
        return note(enlistment);
    }

    @Override
    public CompletableFuture<ProducerIdentity> end(
            TransactionalProducer producer, boolean commit, TransactionVersion version) {
        return note(producer, commit, version).thenApply(agreed -> NEXT);
    }

    @Override
    public CompletableFuture<Void> abort(String id) {
        return note(id);
    }

    @Override
    public CompletableFuture<Void> write(MarkerCommand marker) {
        return note(marker);
    }

    @Override
    public CompletableFuture<List<Transaction>> list() {
        return note().thenApply(agreed -> known);
    }

    @Override
    public CompletableFuture<Transaction> describe(String id) {
        return note(id).thenApply(agreed ->
                known.stream()
                        .filter(each -> each.id().equals(id))
                        .findAny()
                        .orElseThrow(
                                () -> new MlogException(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, id)));
    }
}
