package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.replication.LinkView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.transactions.MarkerCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What clients may still do while a cluster link copies, promotes or fences a partition (R15). */
final class ReadOnlyPartitionTest extends LinkedReplicas {
    private static final LinkView FENCED = new LinkView.Fenced("the source of link 'old'", 0);

    static List<LinkView> states() {
        return List.of(
                FOLLOWING,
                FENCED,
                new LinkView.Promoting("old", 1_000_000),
                new LinkView.Truncating("old", 0, 0));
    }

    @ParameterizedTest
    @MethodSource("states")
    void everyWriteIsRejectedWithTheNameOfTheLink(LinkView state) {
        elect(leader, state);
        replicate(leader);
        long end = leader.logEnd();

        for (Acks acks : Acks.values()) {
            leader.produce(acks, "plain");
        }
        leader.produce(Acks.ALL, PartitionFixture.batch(7, 0, 0, "idempotent"));
        new Transactor(8, TransactionVersion.V2).send(leader, "transactional");

        assertThat(leader.produced)
                .hasSize(5)
                .allSatisfy(each -> {
                    assertThat(each.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
                    assertThat(each.message()).contains("read-only", "link 'old'");
                });
        assertThat(leader.questions).isEmpty();
        assertThatThrownBy(() ->
                        leader.partition
                                .writer()
                                .appendAt(end, PartitionFixture.batch("schema"), 1000)
                                .getNow(null))
                .hasMessageContaining("link 'old'");
        assertThat(leader.deleteBefore(-1).exceptionNow()).hasMessageContaining("link 'old'");
        assertThat(leader.logEnd()).isEqualTo(end);
    }

    @ParameterizedTest
    @MethodSource("states")
    void aMarkerThatEndsNothingSucceedsWithoutAnAppend(LinkView state) {
        elect(leader, state);
        replicate(leader);
        long end = leader.logEnd();

        assertThat(abort(8)).isCompleted();
        assertThat(leader.logEnd()).isEqualTo(end);
    }

    @Test
    void onlyTheSourceEndsACopiedTransaction() {
        elect(leader, FOLLOWING);
        new Transactor(8, TransactionVersion.V1).write(source, "open");
        copy();

        assertThat(abort(8).exceptionNow()).hasMessageContaining("link 'old'");
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatWasRejectedBeforeThePromotion() {
        elect(leader, FOLLOWING);
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "first"));
        elect(leader, LinkView.Writable.UNLINKED);
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 1, "second"));
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "first"));
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 1, "second"));

        assertThat(leader.log()).containsExactly("0=first", "1=second");
    }

    @Test
    void aTransactionCannotBeginAfterItsRejectedFirstBatch() {
        Transactor producer = new Transactor(8, TransactionVersion.V1);
        elect(leader, FOLLOWING);
        producer.send(leader, "first");
        elect(leader, LinkView.Writable.UNLINKED);
        producer.send(leader, "second");
        leader.questions.removeFirst().complete(null);
        assertThat(leader.log()).isEmpty();

        leader.produced.clear();
        producer.sequence = 0;
        producer.write(leader, "first").write(leader, "second");
        assertThat(leader.log()).containsExactly("0=first", "1=second");
    }

    @ParameterizedTest
    @EnumSource(TransactionVersion.class)
    void aFenceLetsAnOpenTransactionFinishButNoneBegin(TransactionVersion version) {
        elect(leader, LinkView.Writable.UNLINKED);
        Transactor producer = new Transactor(8, version).write(leader, "before");
        elect(leader, FENCED);
        producer.write(leader, "after").commit(leader);
        producer.send(leader, "next");
        replicate(leader);

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(CommittedReader.readCommitted(leader)).containsExactly("before", "after");
    }

    @Test
    void aRepeatedMarkerWaitsForTheCommitOfTheFirst() {
        elect(leader, LinkView.Writable.UNLINKED);
        Transactor producer = new Transactor(8, TransactionVersion.V1).write(leader, "a");
        elect(leader, FENCED);
        producer.abort(leader);

        CompletableFuture<Void> repeated = abort(8);
        assertThat(repeated).isNotDone();
        replicate(leader);
        assertThat(repeated).isCompleted();
    }

    @Test
    void aFenceConfirmsTheRetryOfAWrittenBatch() {
        elect(leader, LinkView.Writable.UNLINKED);
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "a"));
        elect(leader, FENCED);
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "a"));
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 1, "b"));

        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(leader.log()).containsExactly("0=a");
    }

    private CompletableFuture<Void> abort(long producerId) {
        return leader.partition
                .writer()
                .mark(
                        new MarkerCommand(
                                Node.ORDERS,
                                producerId,
                                (short) 0,
                                false,
                                0,
                                false,
                                MarkerCommand.NO_SERIAL),
                        5000);
    }
}
