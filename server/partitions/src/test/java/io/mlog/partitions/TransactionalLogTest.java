package io.mlog.partitions;

import static io.mlog.partitions.CommittedReader.readCommitted;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.PartitionView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.records.AbortedTransaction;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What readers of committed records get, whatever happens to the log. */
@Tag("long")
final class TransactionalLogTest {
    private static final Path FOLDER = Path.of("/data/orders-0");

    private final ManualTimer time = new ManualTimer();
    private final Node node = new Node(1, time);
    private final Transactor ann = new Transactor(7, TransactionVersion.V1);
    private final Transactor bob = new Transactor(8, TransactionVersion.V2);
    private int epoch;

    /** As the only replica. */
    @BeforeEach
    void lead() {
        epoch++;
        node.partition.apply(
                new PartitionView(
                        1, epoch, epoch, List.of(1), List.of(1), 1, Map.of(1, node.boot)));
    }

    @AfterEach
    void end() {
        node.close();
    }

    @Test
    void readersWaitAtAnOpenTransactionUntilItsMarkerIsCommitted() {
        ann.write(node, "a");
        bob.write(node, "b").commit(node);
        node.consumeLater(Isolation.READ_COMMITTED, 0, false, 10_000);
        ann.mark(node, false);
        assertThat(node.fetched).isEmpty();
        assertThat(find(new OffsetWanted.Latest())).isZero();
        assertThat(find(new OffsetWanted.AtOrAfter(0))).isEqualTo(-1);

        node.flush();

        assertThat(node.fetched.getFirst().aborted())
                .containsExactly(new AbortedTransaction(7, 0, 3));
        assertThat(node.fetched.getFirst().lastStableOffset()).isEqualTo(4);
        assertThat(readCommitted(node)).containsExactly("b");
    }

    @Test
    void aTransactionWhoseMarkerIsCutIsOpenAgainAndMayEndOtherwise() {
        try (Node next = new Node(2, time).image(1, 2, 2, 1, 1, 2)) {
            node.image(1, 2, 2, 1, 1, 2);
            ann.write(node, "a");
            next.catchUpWith(node);
            ann.abort(node);
            roll();

            next.image(2, 3, 3, 1, 2);
            node.image(2, 3, 3, 1, 2);
            bob.write(next, "b").commit(next);
            node.catchUpWith(next);
            assertThat(node.partition.lastStableOffset()).isZero();

            ann.commit(next);
            node.catchUpWith(next);
            node.image(2, 3, 4, 1, 1, 2);
            assertThat(readCommitted(node)).containsExactly("a", "b");
        }
    }

    @Test
    void aFollowerThatBeginsAnewBehindAMarkerForgetsItsTransaction() {
        try (Node follower = new Node(2, time).image(1, 2, 2, 1, 1)) {
            node.image(1, 2, 2, 1, 1);
            ann.write(node, "a");
            follower.catchUpWith(node);
            follower.partition.log().roll();
            follower.partition.log().flush();
            node.image(1, 3, 3, 1, 1);
            follower.image(1, 3, 3, 1, 1);
            ann.commit(node);
            node.deleteBefore(2);
            bob.write(node, "b").commit(node);

            follower.catchUpWith(node);

            follower.image(1, 3, 4, 1, 1, 2);
            assertThat(readCommitted(follower)).containsExactly("b");
        }
    }

    @Test
    void theRestOfATransactionStaysHiddenWhenItsBeginIsDeleted() {
        ann.write(node, "a1");
        roll();
        ann.write(node, "a2").write(node, "a3");
        node.deleteBefore(2);
        assertThat(node.partition.lastStableOffset()).isEqualTo(2);

        restart();
        assertThat(readCommitted(node)).isEmpty();
        ann.abort(node);
        ann.write(node, "a4").commit(node);

        assertThat(readCommitted(node)).containsExactly("a4");
    }

    @Test
    void aProducerWithAnOpenTransactionIsNeverForgotten() {
        ann.write(node, "a");
        time.pass(2 * 86_400_000);
        for (int id = 100; id < 300; id++) {
            node.produce(Acks.NONE, PartitionFixture.batch(id, 0, 0, "x"));
        }
        roll();
        restart();

        assertThat(node.partition.producers(1000)).hasSize(100);
        assertThat(node.partition.lastStableOffset()).isZero();
        ann.commit(node);
        assertThat(node.partition.lastStableOffset()).isEqualTo(node.logEnd());
    }

    @Test
    void anIndexThatIsMissingDamagedOrAnothersIsMadeAnew() throws IOException {
        for (int segment = 0; segment < 3; segment++) {
            ann.write(node, "aborted").abort(node);
            ann.write(node, "kept").commit(node);
            roll();
        }
        restart();
        List<Path> indexes = files(".txnidx");
        assertThat(indexes).hasSize(3);
        node.disk.rename(indexes.get(0), indexes.get(1));
        node.disk.flipBit(indexes.get(2), 50, 1);

        assertThat(readCommitted(node)).containsExactly("kept", "kept", "kept");

        node.partition.log().lifecycle().persistIndexes();
        assertThat(files(".txnidx")).isEqualTo(indexes);
    }

    @Test
    void aLogWithoutTransactionsKeepsTheFilesOfTheFirstRelease() throws IOException {
        node.produce(Acks.NONE, PartitionFixture.batch(1, 0, 0, "x"));
        roll();
        restart();
        assertThat(readCommitted(node)).containsExactly("x");
        restart();

        assertThat(files(".txnidx")).isEmpty();
        assertThat(
                        CheckedFile.read(
                                        node.disk, files(".snapshot").getLast(), FileKind.PRODUCERS)
                                .get(Long.BYTES))
                .as("format")
                .isOne();
    }

    @Test
    void neitherAbortedNorOpenRecordsReplaceACommittedOne() {
        ann.write(node, "k1").commit(node);
        ann.write(node, "k2").abort(node);
        roll();
        bob.write(node, "k3");

        node.compact();

        assertThat(node.log()).contains("0=k1", "4=k3").doesNotContain("2=k2");
    }

    @Test
    void aMarkerGoesOneCompactionAfterItsRecordsAndOnlyWhileAllReplicasAreInSync() {
        ann.write(node, "k1").abort(node);
        ann.write(node, "k2");
        roll();
        ann.commit(node);
        ann.write(node, "k3").abort(node);
        roll();
        bob.write(node, "b").commit(node);

        epoch++;
        node.image(1, epoch, epoch, 1, 1);
        node.compact();
        node.compact();
        assertThat(offsets()).containsExactly(1, 2, 3, 5, 6, 7);

        lead();
        node.compact();
        assertThat(offsets()).contains(1);
        node.compact();
        assertThat(offsets())
                .as("3 ends a record, 5 is its producer's last")
                .containsExactly(2, 3, 5, 6, 7);
        assertThat(readCommitted(node)).containsExactly("k2", "b");
    }

    @Test
    void aMarkerStaysWhileASnapshotHasItsTransactionOpen() throws IOException {
        ann.write(node, "a");
        roll();
        ann.abort(node);
        time.pass(2 * 86_400_000); // so that its producer is forgotten
        bob.write(node, "b").commit(node);
        node.compact();
        node.compact();

        node.disk.delete(files(".snapshot").getLast());
        restart();

        assertThat(readCommitted(node)).containsExactly("b");
    }

    @Test
    void aSnapshotAboveACutIsNotBackAfterALossOfPower() throws IOException {
        ann.write(node, "a");
        roll();
        node.disk.syncAll();
        assertThat(files(".snapshot")).hasSize(1);

        node.partition.log().truncateTo(0);
        node.disk = node.disk.crash(MemoryFileStore.Crash.POWER, new Random(1));

        assertThat(files(".snapshot")).isEmpty();
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomHistoriesLeaveTheLatestCommittedRecordOfEachKey(int seed) throws IOException {
        Random random = new Random(seed);
        List<Transactor> producers = List.of(ann, bob, new Transactor(9, TransactionVersion.V1));
        Map<Transactor, TreeMap<Long, String>> open = new HashMap<>();
        TreeMap<Long, String> committed = new TreeMap<>();
        node.produce(Acks.NONE, "without a key");
        node.answer();
        node.flush();
        node.compact();
        for (int step = 0; step < 200; step++) {
            Transactor producer = producers.get(random.nextInt(producers.size()));
            int dice = random.nextInt(10);
            if (dice < 4) {
                String value = Character.toString('a' + random.nextInt(5)) + step;
                open.computeIfAbsent(producer, begun -> new TreeMap<>()).put(node.logEnd(), value);
                producer.write(node, value);
            } else if (dice < 8) {
                producer.end(node, dice < 6);
                Optional.ofNullable(open.remove(producer))
                        .filter(ended -> dice < 6)
                        .ifPresent(committed::putAll);
            } else {
                disturb(random);
            }

            long stable =
                    open.values().stream().mapToLong(TreeMap::firstKey).min().orElse(node.logEnd());
            long from = random.nextLong(stable + 1);
            assertThat(node.partition.lastStableOffset()).isEqualTo(stable);
            List<String> read = readCommitted(node, from);
            assertThat(read).isSubsetOf(committed.values());
            assertThat(latest(read)).isEqualTo(latest(committed.subMap(from, stable).values()));
        }
    }

    private void disturb(Random random) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> roll();
            case 1 -> {
                for (String cache : List.of(".snapshot", ".txnidx")) {
                    for (Path file : files(cache)) {
                        if (random.nextBoolean()) {
                            node.disk.delete(file);
                        }
                    }
                }
                List<String> before = producers();
                restart();
                assertThat(producers()).containsExactlyInAnyOrderElementsOf(before);
            }
            default -> node.compact();
        }
    }

    private List<String> producers() {
        return node.partition.producers(10).stream()
                .map(each ->
                        List.of(
                                        each.producerId(),
                                        each.epoch(),
                                        each.lastSequence(),
                                        each.coordinatorEpoch(),
                                        each.transaction())
                                .toString())
                .toList();
    }

    private static Map<Character, String> latest(Collection<String> values) {
        return values.stream()
                .collect(
                        Collectors.toMap(
                                value -> value.charAt(0), value -> value, (older, newer) -> newer));
    }

    private long find(OffsetWanted wanted) {
        CompletableFuture<OffsetFound> found =
                node.records.findOffset(Node.ORDERS, new OffsetWanted.Stable(wanted));
        time.pass(500);
        return found.join().offset();
    }

    private List<Integer> offsets() {
        return node.log().stream().map(record -> Integer.valueOf(record.split("=")[0])).toList();
    }

    private List<Path> files(String ending) throws IOException {
        return node.disk.list(FOLDER).stream()
                .filter(file -> file.toString().endsWith(ending))
                .toList();
    }

    private void roll() {
        node.partition.log().roll();
        node.partition.maintenance().flush();
    }

    private void restart() {
        node.checkpoint();
        node.crash(MemoryFileStore.Crash.PROCESS);
        lead();
    }
}
