package io.mlog.client.why;

import io.mlog.model.Elapsed;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.TransactionStatus;
import java.util.List;
import java.util.Optional;

/**
 * An open transaction that blocks the {@code read_committed} consumers of a partition.
 *
 * @param open the transaction as described by the partition's leader
 * @param status the transaction as described by its coordinator; empty if no responding coordinator
 *     knows it
 * @param gaps the reasons why a coordinator may know the transaction even though {@code status} is
 *     empty
 * @hidden For mlog's own modules.
 */
public record HoldingTransaction(
        TopicPartition partition,
        DescribeTopic.OpenTransaction open,
        Optional<TransactionStatus> status,
        List<String> gaps) {
    public HoldingTransaction {
        gaps = List.copyOf(gaps);
    }

    /** Whether the transaction is hanging, which means that no coordinator will ever end it. */
    public boolean hangs() {
        return status.isEmpty() && gaps.isEmpty();
    }

    /** Describes the transaction, when it started and how it can end. */
    public String explain(long nowMs) {
        String who =
                status.map(known -> "Transaction '%s'".formatted(known.transactionalId()))
                        .orElse("A transaction");
        return "%s from producer %s is open in %s. It started at offset %s at %s (%s ago). %s"
                .formatted(
                        who,
                        open.producerId(),
                        partition,
                        open.firstOffset(),
                        Phrases.time(open.sinceMs()),
                        Elapsed.of(nowMs - open.sinceMs()),
                        status.map(known -> end(known, nowMs)).orElseGet(this::unknownEnd));
    }

    private String end(TransactionStatus known, long nowMs) {
        String id = Phrases.shellWord(known.transactionalId());
        if (known.timesOutAtMs().isEmpty()) {
            return "The transaction is %s, but its marker has not been written to %s yet. The coordinator %s retries until the partition has a leader and enough in-sync replicas. To list the partitions that are missing the marker: mlog transaction describe --id %s"
                    .formatted(
                            known.state().equals("PrepareCommit") ? "committed" : "aborted",
                            partition,
                            known.coordinatorNodeId(),
                            id);
        }
        long atMs = known.timesOutAtMs().getAsLong();
        return "The transaction ends when its producer commits, aborts or restarts, or when it times out at %s (%s). To abort it now: mlog transaction abort --id %s"
                .formatted(
                        Phrases.time(atMs),
                        atMs >= nowMs
                                ? "in " + Elapsed.of(atMs - nowMs)
                                : "overdue: see mlog why topic __transaction_state",
                        id);
    }

    private String unknownEnd() {
        return hangs()
                ? "No coordinator knows this transaction, so it is hanging and will never time out. To abort it: mlog transaction abort --topic %s --partition %s --offset %s"
                        .formatted(partition.topic(), partition.partition(), open.firstOffset())
                : "Only its coordinator can end the transaction, and the coordinator was not found: %s."
                        .formatted(String.join("; ", gaps));
    }
}
