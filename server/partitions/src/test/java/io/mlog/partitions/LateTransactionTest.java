package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.LinkView;
import io.mlog.core.transaction.TransactionVersion;
import org.junit.jupiter.api.Test;

/** A transactional write is copied between the last check of a cutover and its promotion (R15). */
final class LateTransactionTest extends LinkedReplicas {
    private final LinkView promoted;

    LateTransactionTest() {
        elect(leader, FOLLOWING);
        produce(source, "copied");
        new Transactor(1, TransactionVersion.V2).write(source, "late");
        copy();
        promoted = new LinkView.Writable(1, epoch + 1);
    }

    @Test
    void theCopiedTransactionIsAbortedButALocalOneSurvivesAnElection() {
        elect(leader, promoted);
        Transactor local = new Transactor(2, TransactionVersion.V1);
        local.write(leader, "new");
        replicate(leader);
        elect(second, promoted);
        local.commit(second);

        assertConsumersContinue(second);
    }

    @Test
    void theNextLeaderRepeatsAnAbortThatWasNotReplicated() {
        elect(leader, promoted);
        elect(second, promoted);
        produce(second, "new");

        assertConsumersContinue(second);
    }

    @Test
    void aFullDiskOnlyDelaysTheAbort() {
        leader.disk.faults().capacityBytes(leader.disk.usedBytes());
        elect(leader, promoted);
        assertThat(leader.logEnd()).isEqualTo(2);
        leader.disk.faults().capacityBytes(Long.MAX_VALUE);
        time.pass(2000);
        produce(leader, "new");

        assertConsumersContinue(leader);
    }

    private void assertConsumersContinue(Node elected) {
        replicate(elected);
        for (Node each : replicas) {
            assertThat(CommittedReader.readCommitted(each)).containsExactly("copied", "new");
        }
    }
}
