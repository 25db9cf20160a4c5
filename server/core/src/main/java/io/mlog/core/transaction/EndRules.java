package io.mlog.core.transaction;

/**
 * EndTxn for a known id that is neither pending nor prepared. A repeat comes with the present epoch
 * in version 1, and with the one before in version 2.
 *
 * <pre>
 *              ONGOING   EMPTY                 COMPLETE_*
 * V1 present   prepare   wrong state           done if the outcome is the same
 * V2 before    fenced    fenced                done if the outcome is the same
 * V2 present   prepare   prepare if an abort   prepare if an abort
 * </pre>
 *
 * A producer of version 2 cannot know whether a write that failed has begun a transaction. So it
 * may always abort, and the raised epoch keeps that write out should it still be on its way.
 */
final class EndRules {
    private EndRules() {}

    static Step end(
            Transaction current,
            TransactionalProducer asker,
            boolean commit,
            TransactionVersion version,
            SpareProducerId spare,
            long nowMs) {
        if (current.state().isComplete() && isRepeat(current, asker, version)) {
            boolean committed = current.state() == TransactionState.COMPLETE_COMMIT;
            return commit == committed ? current.done() : nothingToEnd(current, commit);
        }
        if (!current.belongsTo(asker)) {
            return version == TransactionVersion.V2 && current.replaced(asker)
                    ? Refusals.fenced(current, asker)
                    : Refusals.stranger(current, asker);
        }
        if (current.state() == TransactionState.ONGOING
                || (version == TransactionVersion.V2 && !commit)) {
            return prepare(current, commit, version, spare, nowMs);
        }
        return nothingToEnd(current, commit);
    }

    /** Aborts under a raised epoch, whichever version the producer speaks: it can write no more. */
    static Step fence(Transaction ongoing, SpareProducerId spare, long nowMs) {
        return prepare(ongoing, false, TransactionVersion.V2, spare, nowMs);
    }

    private static Step prepare(
            Transaction current,
            boolean commit,
            TransactionVersion version,
            SpareProducerId spare,
            long nowMs) {
        if (version == TransactionVersion.V2 && current.isExhausted()) {
            return spare.spend(
                    fresh -> Step.Write.of(current.prepared(commit, version, fresh, nowMs)));
        }
        return Step.Write.of(current.prepared(commit, version, Transaction.NONE, nowMs));
    }

    private static boolean isRepeat(
            Transaction current, TransactionalProducer asker, TransactionVersion version) {
        return switch (version) {
            case V1 -> current.belongsTo(asker);
            // After an end of version 1 the present epoch is that of a successor.
            case V2 ->
                    current.version() == TransactionVersion.V2
                            && (current.replaced(asker)
                                    || (asker.producerId() == current.producerId()
                                            && asker.epoch() + 1 == current.epoch()));
        };
    }

    private static Step nothingToEnd(Transaction current, boolean commit) {
        return Refusals.wrongState(current, commit ? "commit" : "abort");
    }
}
