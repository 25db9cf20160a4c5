package io.mlog.kafka.transactions;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.text.BoundedPattern;
import io.mlog.services.transactions.TransactionService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * ListTransactions: the ids that this broker coordinates, whose memory bounds the answer. Patterns
 * are matched on a thread that is there only meanwhile, for {@value #MATCH_SECONDS} seconds each at
 * most.
 */
public final class ListTransactionsHandler implements ApiHandler<ListTransactionsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.LIST_TRANSACTIONS, 0, 2);
    private static final int MATCH_SECONDS = 2;

    private static final int MAX_PATTERN_CHARS = 500;
    private static final int MAX_PATTERN_INSTRUCTIONS = 1_000;
    private static final int MAX_WAITING_PATTERNS = 8;

    /** Kafka has these, too; no id is ever in them here. */
    private static final Set<String> UNUSED_STATES = Set.of("Dead", "PrepareEpochFence");

    private final Executor matcher;

    private final TransactionService transactions;

    public ListTransactionsHandler(TransactionService transactions, Workers workers) {
        this.matcher = workers.bounded("mlog-id-patterns", 1, MAX_WAITING_PATTERNS, OnFailure.LOG);
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public ListTransactionsRequestData parse(Readable request, short version) {
        return new ListTransactionsRequestData(request, version);
    }

    @Override
    public void handle(ListTransactionsRequestData request, Call call) {
        Predicate<Transaction> wanted =
                filter(request, System.currentTimeMillis())
                        .and(each ->
                                call.caller()
                                        .may(
                                                Operation.DESCRIBE,
                                                ResourceType.TRANSACTIONAL_ID,
                                                each.id()));
        ListTransactionsResponseData response =
                new ListTransactionsResponseData()
                        .setUnknownStateFilters(unknown(request.stateFilters()));
        String pattern = Objects.requireNonNullElse(request.transactionalIdPattern(), "");
        CompletableFuture<ListTransactionsResponseData> listed =
                ServiceFutures.settle(
                        transactions::list,
                        all ->
                                response.setTransactionStates(
                                        all.stream()
                                                .filter(wanted)
                                                .map(ListTransactionsHandler::entry)
                                                .toList()),
                        refusal -> response.setErrorCode(refusal.code()));
        call.replyWhen(
                pattern.isEmpty() ? listed : listed.thenCompose(all -> narrowAside(all, pattern)));
    }

    private static Predicate<Transaction> filter(ListTransactionsRequestData request, long nowMs) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        long longerThanMs = request.durationFilter();
        return each ->
                (states.isEmpty() || states.contains(each.state().kafkaName()))
                        && (producers.isEmpty() || producers.contains(each.producerId()))
                        && (longerThanMs < 0 || nowMs - each.startMs() > longerThanMs);
    }

    private static List<String> unknown(List<String> states) {
        Set<String> unknown = new LinkedHashSet<>(states);
        unknown.removeAll(UNUSED_STATES);
        for (TransactionState state : TransactionState.values()) {
            unknown.remove(state.kafkaName());
        }
        return List.copyOf(unknown);
    }

    private static ListTransactionsResponseData.TransactionState entry(Transaction transaction) {
        return new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.producerId())
                .setTransactionState(transaction.state().kafkaName());
    }

    private CompletableFuture<ListTransactionsResponseData> narrowAside(
            ListTransactionsResponseData all, String pattern) {
        try {
            return CompletableFuture.supplyAsync(() -> narrow(all, pattern), matcher);
        } catch (RejectedExecutionException full) {
            // The error after which admin clients ask again.
            return CompletableFuture.completedFuture(refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        }
    }

    private static ListTransactionsResponseData narrow(
            ListTransactionsResponseData all, String text) {
        BoundedPattern pattern;
        try {
            pattern = new BoundedPattern(text, MAX_PATTERN_CHARS, MAX_PATTERN_INSTRUCTIONS);
        } catch (IllegalArgumentException wrong) {
            return refused(Errors.INVALID_REGULAR_EXPRESSION);
        }
        long begunNanos = System.nanoTime();
        List<ListTransactionsResponseData.TransactionState> matching = new ArrayList<>();
        for (var each : all.transactionStates()) {
            if (System.nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(MATCH_SECONDS)) {
                return refused(Errors.POLICY_VIOLATION);
            }
            if (pattern.matches(each.transactionalId())) {
                matching.add(each);
            }
        }
        return all.setTransactionStates(matching);
    }

    private static ListTransactionsResponseData refused(Errors error) {
        return new ListTransactionsResponseData().setErrorCode(error.code());
    }
}
