package io.mlog.simulation;

import io.mlog.core.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One transaction as its producer means it, and the one outcome on which all must agree. */
final class Intent {
    private final int number;
    private final TransactionalProducer producer;

    /** Base sequences by partition, of the batches that no marker has committed. */
    private final Map<Integer, List<Integer>> uncommitted = new TreeMap<>();

    private boolean wantsCommit;
    private boolean committed;
    private @Nullable String witness;

    Intent(int number, TransactionalProducer producer) {
        this.number = number;
        this.producer = producer;
    }

    TransactionalProducer producer() {
        return producer;
    }

    /** One more batch of it. */
    ByteBuffer batch(int partition, int sequence, int count) {
        uncommitted.computeIfAbsent(partition, first -> new ArrayList<>()).add(sequence);
        return Batches.inTransaction(number, producer, sequence, count);
    }

    void asksToEnd(boolean commit) {
        wantsCommit = commit;
    }

    void told(boolean commit) {
        ended(commit, "the answer to its producer");
    }

    /** Its id has a later epoch: it is too late to ask for a commit. */
    void fenced() {
        if (!wantsCommit) {
            ended(false, "a later epoch");
        }
    }

    /** A committed marker ends the batches with these base sequences. */
    void marked(int partition, List<Integer> sequences, boolean commit) {
        ended(commit, "a marker in partition " + partition);
        if (commit && !uncommitted.remove(partition, sequences)) {
            throw new Violation(
                    "%s is committed in partition %d with sequences %s in place of %s"
                            .formatted(this, partition, sequences, uncommitted.get(partition)));
        }
    }

    private void ended(boolean commit, String by) {
        if (commit && !wantsCommit) {
            throw new Violation("%s is committed by %s, unasked".formatted(this, by));
        }
        if (witness != null && commit != committed) {
            throw new Violation(
                    "%s is committed by %s and aborted by %s"
                            .formatted(this, commit ? by : witness, commit ? witness : by));
        }
        committed = commit;
        witness = by;
    }

    void checkAtRest() {
        if (committed && !uncommitted.isEmpty()) {
            throw new Violation(
                    "%s is committed by %s, but not in partitions %s"
                            .formatted(this, witness, uncommitted.keySet()));
        }
    }

    @Override
    public String toString() {
        return "transaction %d of producer %d in epoch %d"
                .formatted(number, producer.producerId(), producer.epoch());
    }
}
