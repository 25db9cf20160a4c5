package io.mlog.partitions;

import static io.mlog.partitions.Node.ORDERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.keys.IndexStatus;
import io.mlog.records.Codec;
import io.mlog.records.LogRecord;
import io.mlog.records.LoopBudget;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.Room;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import io.mlog.storage.compaction.CompactionMemory;
import io.mlog.storage.compaction.CompactionReport;
import io.mlog.storage.runs.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas of a partition with a key index. A record is written as {@code key=value}, and a
 * tombstone as {@code key=}. Results have the form {@code offset:key=value}.
 */
abstract class IndexedReplicas extends ThreeReplicas {
    static final Map<String, String> INDEXED =
            Map.of("key.partitioner", "murmur2", "key.index", "true");

    /** Enough records that a reader cannot load them without runs. */
    static final int LONG_LOG = 140_000;

    final List<Node> nodes = List.of(leader, second, third);
    private final Map<String, String> configs =
            new HashMap<>(
                    Map.of(
                            "segment.ms", Long.toString(Long.MAX_VALUE),
                            "min.cleanable.dirty.ratio", "0",
                            "delete.retention.ms", "0"));

    int partitions = 1;
    Codec codec = Codec.NONE;

    /** Changes these configs on all nodes. */
    final void configure(Map<String, String> changed) {
        configs.putAll(changed);
        List<PartitionImage> images =
                IntStream.range(0, partitions)
                        .mapToObj(id -> new PartitionImage(id, List.of(1), List.of(1), 1, 0, 0))
                        .toList();
        TopicSettings topic =
                TopicSettings.of(
                        new TopicImage(ORDERS.topic(), Node.ORDERS_ID, images, configs), Map.of());
        nodes.forEach(node -> node.configure(topic));
    }

    /** The first node leads, and commits without the others. */
    final void leadAlone(int epoch) {
        leader.image(1, epoch, epoch, 1, 1);
    }

    final void write(Node node, String... records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1 << 20);
        builder.reset(codec);
        for (String record : records) {
            String[] parts = record.split("=", -1);
            ByteBuffer value = parts[1].isEmpty() ? null : UTF_8.encode(parts[1]);
            assertThat(builder.append(time.millis(), UTF_8.encode(parts[0]), value, List.of()))
                    .isTrue();
        }
        write(node, builder.build());
    }

    final void write(Node node, ByteBuffer batch) {
        node.produce(Acks.LEADER, batch);
        assertThat(node.answer().message()).isNull();
        node.flush();
    }

    /** Writes in batches of 500. */
    final void writeMany(Node node, int count, IntFunction<String> record) {
        for (int from = 0; from < count; from += 500) {
            write(
                    node,
                    IntStream.range(from, Math.min(count, from + 500))
                            .mapToObj(record)
                            .toArray(String[]::new));
        }
    }

    /** Puts all committed records into runs, and finishes all other background work. */
    final void writeRuns(Node node) {
        node.partition.log().roll();
        time.pass(1000);
        node.index();
        tier.work();
        while (node.index()) {
            tier.work();
        }
    }

    final void compact(Node node) {
        node.partition.log().roll();
        node.partition.log().flush();
        node.partition
                .maintenance()
                .compaction()
                .map(run -> run.run(new CompactionMemory(1 << 22, Room.UNSHARED), _ -> true))
                .ifPresent(report -> assertThat(report.end()).isEqualTo(CompactionReport.End.DONE));
    }

    static CompletableFuture<String> lookUp(Node node, String key) {
        return node.records
                .keys()
                .latest(ORDERS, UTF_8.encode(key), new LoopBudget())
                .thenApply(found -> found.map(IndexedReplicas::text).orElse("absent"));
    }

    final String latest(Node node, String key) {
        return await(lookUp(node, key));
    }

    final List<String> history(Node node, String key, boolean newestFirst, int pageRecords) {
        return pages(
                pageRecords,
                range ->
                        node.records.keys().history(ORDERS, UTF_8.encode(key), range, newestFirst));
    }

    final List<String> current(Node node, int pageRecords) {
        return pages(pageRecords, range -> node.records.keys().current(ORDERS, range));
    }

    private List<String> pages(
            int pageRecords, Function<KeyRange, CompletableFuture<KeyPage>> read) {
        List<String> all = new ArrayList<>();
        KeyPage page = new KeyPage(List.of(), 0, KeyService.LOG_END);
        while (!page.isLast()) {
            KeyRange range =
                    new KeyRange(page.fromOffset(), page.endOffset(), pageRecords, 1 << 20);
            page = await(read.apply(range));
            assertThat(page.records()).hasSizeLessThanOrEqualTo(pageRecords);
            page.records().forEach(record -> all.add(text(record)));
        }
        return all;
    }

    /** Lets time pass and downloads finish, but runs no work of the index. */
    final <T> T await(CompletableFuture<T> result) {
        settle(result);
        return result.join();
    }

    final ErrorCode errorOf(CompletableFuture<?> result) {
        settle(result);
        assertThat(result).isCompletedExceptionally();
        return ((MlogException) result.exceptionNow()).code();
    }

    final void settle(CompletableFuture<?> result) {
        for (int i = 0; i < 200 && !result.isDone(); i++) {
            tier.work();
            time.pass(100);
        }
        assertThat(result).isDone();
    }

    static IndexStatus status(Node node) {
        return node.keyIndexes.status().getFirst();
    }

    static List<Path> runFiles(Node node) {
        try {
            return node.disk.list(node.partition.log().directory()).stream()
                    .filter(Run::isRun)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(LogRecord record) {
        return record.offset() + ":" + text(record.key()) + "=" + text(record.value());
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return Optional.ofNullable(bytes)
                .map(it -> UTF_8.decode(it.duplicate()).toString())
                .orElse("");
    }
}
