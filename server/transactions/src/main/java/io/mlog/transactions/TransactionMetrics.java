package io.mlog.transactions;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Figures of the transactions that this broker coordinates. The coordinator's thread writes them,
 * any thread reads.
 */
final class TransactionMetrics implements MetricSource {
    private final LongAdder committed = new LongAdder();
    private final LongAdder aborted = new LongAdder();
    private final LongAdder timedOut = new LongAdder();
    private volatile int open;
    private volatile long oldestMs;

    void reached(TransactionState state) {
        if (state == TransactionState.PREPARE_COMMIT) {
            committed.increment();
        } else if (state == TransactionState.PREPARE_ABORT) {
            aborted.increment();
        }
    }

    void timedOut() {
        timedOut.increment();
    }

    void open(List<Transaction> transactions, long nowMs) {
        open = transactions.size();
        oldestMs =
                transactions.stream()
                        .mapToLong(each -> nowMs - each.startMs())
                        .reduce(0, Math::max);
    }

    @Override
    public void collect(Samples samples) {
        samples.gauge(
                "mlog_transactions_open",
                "Transactions coordinated by this broker that are ongoing or waiting for markers; updated every second.",
                open);
        samples.gauge(
                "mlog_transaction_oldest_seconds",
                "Age of the oldest open transaction that this broker coordinates; 0 if there is none.",
                oldestMs / 1e3);
        samples.counter(
                "mlog_transactions_committed",
                "Transactions that this coordinator has committed.",
                (double) committed.sum());
        samples.counter(
                "mlog_transactions_aborted",
                "Transactions that this coordinator has aborted, for any reason.",
                (double) aborted.sum());
        samples.counter(
                "mlog_transactions_timed_out",
                "Transactions aborted because they timed out.",
                (double) timedOut.sum());
    }
}
