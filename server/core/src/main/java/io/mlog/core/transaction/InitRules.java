package io.mlog.core.transaction;

/**
 * InitProducerId for a known id that is neither pending nor prepared. A producer that recovers from
 * an error names the id and epoch that it has (KIP-360); a new one names none.
 *
 * <pre>
 * the asker names         EMPTY, COMPLETE_*             ONGOING
 * nothing, the present    the next epoch                abort it, then "try again"
 * the epoch before        the present epoch once more   fenced
 * anything else           fenced                        fenced
 * </pre>
 *
 * After the last epoch comes epoch 0 of a fresh producer id.
 */
final class InitRules {
    private InitRules() {}

    static Step init(
            Transaction current,
            TransactionalProducer asker,
            int timeoutMs,
            SpareProducerId spare,
            long nowMs) {
        boolean ongoing = current.state() == TransactionState.ONGOING;
        if (asker.producerId() == Transaction.NONE || current.belongsTo(asker)) {
            return ongoing
                    ? abortFirst(current, spare, nowMs)
                    : nextEpoch(current, asker.epoch(), timeoutMs, spare, nowMs);
        }
        if (!ongoing && isRepeat(current, asker)) {
            return Step.Write.of(
                    current.initialized(
                            current.producerId(),
                            current.epoch(),
                            asker.epoch(),
                            timeoutMs,
                            nowMs));
        }
        return Refusals.fenced(current, asker);
    }

    private static Step abortFirst(Transaction current, SpareProducerId spare, long nowMs) {
        Step abort = EndRules.fence(current, spare, nowMs);
        return abort instanceof Step.Write write
                ? new Step.Write(write.id(), write.next(), Refusals.busy(write.id()))
                : abort;
    }

    private static Step nextEpoch(
            Transaction current,
            short askedEpoch,
            int timeoutMs,
            SpareProducerId spare,
            long nowMs) {
        // A producer that names its epoch keeps its ID, because its request must be repeatable.
        boolean renews = askedEpoch == Transaction.NONE && spare.isRetired(current.producerId());
        if (current.isExhausted() || renews) {
            return spare.spend(fresh ->
                    Step.Write.of(
                            current.initialized(fresh, (short) 0, askedEpoch, timeoutMs, nowMs)));
        }
        short next = (short) (current.epoch() + 1);
        return Step.Write.of(
                current.initialized(current.producerId(), next, askedEpoch, timeoutMs, nowMs));
    }

    private static boolean isRepeat(Transaction current, TransactionalProducer asker) {
        return asker.epoch() == current.previousEpoch()
                && (asker.producerId() == current.producerId() || current.replaced(asker));
    }
}
