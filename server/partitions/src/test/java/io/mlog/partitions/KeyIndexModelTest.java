package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.PartitionView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.ErrorCode;
import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordReader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetched;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares reads by key with a {@code read_committed} scan, after random operations and faults. */
class KeyIndexModelTest extends IndexedReplicas {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
    private static final int STEPS = 150;

    private final Random random = new Random(0);
    private Node current = leader;
    private int epoch;
    private long producers;
    private boolean tiered;

    /** {@code -Dmlog.seeds=N} runs more. */
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("mlog.seeds", 12));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void readsByKeyEqualAScan(long seed) throws IOException {
        random.setSeed(seed);
        tiered = seed % 2 == 1;
        configure(INDEXED);
        configure(Map.of("cleanup.policy", tiered ? "delete" : "compact,delete"));
        elect(leader);
        for (int step = 0; step < STEPS; step++) {
            act(pick(nodes));
            if (random.nextInt(4) == 0) {
                compareWithScan();
            }
        }
    }

    private void act(Node node) throws IOException {
        switch (random.nextInt(16)) {
            case 0, 1 -> transact();
            case 2, 3, 4 -> writeRuns(node);
            case 5 -> failOver(node);
            case 6 -> {
                node.crash(pick(List.of(Crash.values())));
                elect(current);
            }
            case 7 -> crashWhileIndexing(node);
            case 8 -> harmRun(node);
            case 9 -> deleteOldRecords();
            case 10 -> {
                if (tiered) {
                    moveToRemoteStore(node);
                } else {
                    compact(node);
                }
            }
            default -> writeBatch();
        }
        replicate();
    }

    private void writeBatch() {
        codec = pick(List.of(Codec.NONE, Codec.GZIP));
        write(
                current,
                IntStream.range(0, 1 + random.nextInt(4))
                        .mapToObj(_ -> pick(KEYS) + "=" + (random.nextInt(5) == 0 ? "" : value()))
                        .toArray(String[]::new));
    }

    /** Runs are also written while the transaction is open. */
    private void transact() {
        Transactor transactor = new Transactor(++producers, TransactionVersion.V2);
        for (int i = random.nextInt(3); i >= 0; i--) {
            transactor.write(current, pick(KEYS) + value());
            writeBatch();
            replicate();
            writeRuns(pick(nodes));
        }
        transactor.end(current, random.nextBoolean());
    }

    /** The old leader has records that the new one lacks, and may have committed them alone. */
    private void failOver(Node next) {
        if (random.nextBoolean()) {
            epoch++;
            current.partition.apply(view(List.of(current.id)));
        }
        writeBatch();
        writeRuns(current);
        settle(lookUp(current, pick(KEYS)));
        elect(next);
    }

    private void crashWhileIndexing(Node node) {
        node.partition.log().roll();
        node.disk.faults().breakAfterChanges(random.nextInt(12));
        time.pass(1000);
        node.index();
        node.disk.faults().breakAfterChanges(Long.MAX_VALUE);
        node.crash(pick(List.of(Crash.values())));
        elect(current);
    }

    private void harmRun(Node node) throws IOException {
        if (!runFiles(node).isEmpty()) {
            Path run = pick(runFiles(node));
            if (random.nextBoolean()) {
                node.disk.delete(run);
            } else {
                int size = node.content(run).limit();
                node.disk.flipBit(run, random.nextInt(random.nextBoolean() ? 97 : size), 3);
            }
        }
    }

    private void deleteOldRecords() {
        long start = current.partition.tiered().startOffset();
        long offset = start + random.nextLong((current.hw() - start) / 3 + 1);
        if (tiered) {
            tier.upload(current, current.hw());
            tier.deleteBefore(offset);
        } else {
            var _ = current.deleteBefore(offset);
        }
    }

    private void moveToRemoteStore(Node node) {
        tier.upload(current, current.hw());
        tier.cached.clear();
        node.partition.log().advanceLogStart(node.hw());
    }

    private void elect(Node next) {
        current = next;
        epoch++;
        nodes.forEach(node -> node.partition.apply(view(List.of(1, 2, 3))));
        replicate();
    }

    private PartitionView view(List<Integer> isr) {
        Map<Integer, Long> brokerEpochs = Map.of(1, leader.boot, 2, second.boot, 3, third.boot);
        return new PartitionView(current.id, epoch, epoch, List.of(1, 2, 3), isr, 1, brokerEpochs);
    }

    private void replicate() {
        for (int round = 0; round < 10; round++) {
            for (Node node : nodes) {
                if (node != current && node.partition.position().isPresent()) {
                    node.fetchFrom(current);
                }
                tier.work();
                node.flush();
            }
        }
        assertThat(current.hw()).isEqualTo(current.logEnd());
    }

    private void compareWithScan() {
        List<String> scan = scan();
        var last = new LinkedHashMap<String, String>();
        scan.forEach(record -> last.putLast(keyOf(record), record));
        for (String key : KEYS) {
            CompletableFuture<String> found = lookUp(current, key);
            settle(found);
            if (found.isCompletedExceptionally()) {
                assertThat(errorOf(found)).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
            } else {
                assertThat(found).isCompletedWithValue(last.getOrDefault(key, "absent"));
            }
        }
        for (int i = 0; i < 5 && !isReadable(); i++) {
            time.pass(30_000);
            writeRuns(current);
        }
        for (String key : KEYS) {
            List<String> history = scan.stream().filter(it -> keyOf(it).equals(key)).toList();
            assertThat(latest(current, key)).isEqualTo(last.getOrDefault(key, "absent"));
            assertThat(history(current, key, false, 1 + random.nextInt(9))).isEqualTo(history);
            assertThat(history(current, key, true, 1 + random.nextInt(9)))
                    .isEqualTo(history.reversed());
        }
        assertThat(current(current, 1 + random.nextInt(9)))
                .isEqualTo(last.values().stream().filter(it -> !it.endsWith("=")).toList());
    }

    /** Reads every run, because each has only one block. */
    private boolean isReadable() {
        CompletableFuture<Long> count = current.records.keys().misplaced(Node.ORDERS);
        settle(count);
        return !count.isCompletedExceptionally();
    }

    private List<String> scan() {
        List<String> records = new ArrayList<>();
        long start = current.partition.tiered().startOffset();
        for (long next = start; next < current.hw(); ) {
            current.consumeLater(Isolation.READ_COMMITTED, next, false, 0);
            tier.work();
            PartitionFetched fetched = current.fetched.removeLast();
            assertThat(fetched.message()).isNull();
            AbortedBatches aborted = new AbortedBatches(fetched.aborted());
            ByteBuffer bytes = Node.bytes(fetched.records());
            for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
                if (!BatchHeader.control(bytes, at) && !aborted.contains(bytes, at)) {
                    try (RecordReader reader = RecordReader.open(bytes, at, 1 << 20)) {
                        reader.skipTo(start);
                        reader.forEachRemaining(record -> records.add(text(record)));
                    }
                }
                next = BatchHeader.lastOffset(bytes, at) + 1;
            }
        }
        return records;
    }

    private static String keyOf(String record) {
        return record.substring(record.indexOf(':') + 1, record.indexOf('='));
    }

    private String value() {
        return Integer.toString(random.nextInt(1000));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
