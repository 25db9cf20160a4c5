package io.mlog.kafka.transactions;

import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The error numbers in answers about transactions, which have no place for a sentence. */
final class Outcomes {
    /**
     * The version of AddPartitionsToTxn, AddOffsetsToTxn and EndTxn from which clients know
     * PRODUCER_FENCED.
     */
    static final short FIRST_WITH_FENCED = 2;

    private Outcomes() {}

    /** The number for what a call ends with; the future does not fail. */
    static CompletableFuture<Short> of(
            Supplier<CompletableFuture<Void>> call, boolean knowsFenced) {
        return ServiceFutures.settle(
                call, done -> ErrorCode.NONE.kafkaCode(), refusal -> of(refusal, knowsFenced));
    }

    static short of(Refusal refusal, boolean knowsFenced) {
        return refusal.code() == ErrorCode.PRODUCER_FENCED.kafkaCode() && !knowsFenced
                ? ErrorCode.INVALID_PRODUCER_EPOCH.kafkaCode()
                : refusal.code();
    }
}
