package io.mlog.storage.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.storage.Batches;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.Disk;
import io.mlog.storage.file.FileStore.Open;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cache of four descriptors. Its background tasks run only when a test runs them. */
@Timeout(60)
class FileCacheTest {
    private static final int LIMIT = 4;

    @TempDir private Path folder;
    private final WatchedFiles disk = new WatchedFiles();
    private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();
    private final FileCache cache = new FileCache(disk.store(), LIMIT, background::add);
    private final List<StoreFile> created = new ArrayList<>();

    @AfterEach
    void closingTheFilesReturnsEveryDescriptor() throws IOException {
        for (StoreFile file : created) {
            file.close();
        }
        assertThat(disk.open).hasValue(0);
        assertThat(cache.stats().open()).isZero();
    }

    @Test
    void aDirtyFileIsFsyncedBeforeItsDescriptorIsClosed() throws IOException {
        StoreFile file = create("a", "one");
        file.releaseDescriptor();
        assertThat(disk.open).hasValue(1);

        evictAll();

        assertThat(hasDescriptor(file)).isFalse();
        assertThat(disk.closedDirty).isEmpty();
        assertThat(disk.mostOpen).hasValue(LIMIT);
        int fsyncs = disk.fsyncs.get();
        file.force();
        assertThat(disk.fsyncs).hasValue(fsyncs);
        assertThat(read(file)).isEqualTo("one");
    }

    @Test
    void aWriteDuringTheFsyncOfAnEvictionGetsAnotherFsync() throws IOException {
        List<StoreFile> files = fillWithDirtyFiles();
        disk.duringFsync =
                () -> {
                    disk.duringFsync = () -> {};
                    for (StoreFile file : files) {
                        try {
                            write(file, "later");
                        } catch (IOException e) {
                            throw new AssertionError(e);
                        }
                    }
                };

        runBackground();
        evictAll();

        assertThat(files).noneMatch(FileCacheTest::hasDescriptor);
        assertThat(disk.closedDirty).isEmpty();
    }

    @Test
    void aFailedFsyncOfAnEvictionFailsEveryLaterWriteAndFlush() throws IOException {
        StoreFile file = create("a", "one");
        disk.failNextFsync.add(folder.resolve("a"));

        evictAll();

        assertThat(hasDescriptor(file)).isFalse();
        assertThatThrownBy(file::force).hasMessageContaining("Input/output error");
        assertThat(read(file)).isEqualTo("one");
        assertThatThrownBy(file::force).hasMessageContaining("Input/output error");
        assertThatThrownBy(() -> write(file, "two")).hasMessageContaining("Input/output error");
    }

    @Test
    void aFlushThatOverlapsTheFailingFsyncOfAnEvictionFailsToo() throws IOException {
        StoreFile file = fillWithDirtyFiles().getFirst();
        disk.failNextFsync.add(folder.resolve("dirty0"));
        FutureTask<Boolean> flush =
                new FutureTask<>(() -> {
                    file.force();
                    return true;
                });
        Thread flusher = new Thread(flush);
        disk.duringFsync =
                () -> {
                    if (disk.failNextFsync.isEmpty() && flusher.getState() == Thread.State.NEW) {
                        flusher.start();
                        while (flusher.isAlive() && flusher.getState() != Thread.State.BLOCKED) {
                            Thread.onSpinWait();
                        }
                    }
                };

        runBackground();
        evictAll();

        assertThatThrownBy(flush::get).hasRootCauseMessage("Input/output error");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedFsyncOfAnEvictionTakesTheLogOffline(boolean flushes) throws IOException {
        Path root = folder.resolve("data");
        try (DataDirectory directory =
                DataDirectory.open(cache, root, 0, Clock.systemUTC(), new Random(1))) {
            PartitionLog log =
                    directory.createLog(
                            Disk.ORDERS, Disk.ORDERS_ID, Disk.SMALL, ProducerState.NONE);
            log.append(Batches.batch(1, "a"), 0, 1);
            disk.failNextFsync.add(new SegmentFiles(root.resolve("orders-0"), 0).log());
            evictAll();
            assertThat(disk.failNextFsync).isEmpty();

            assertThatThrownBy(flushes ? log::flush : () -> log.append(Batches.batch(1, "b"), 0, 1))
                    .isInstanceOf(MlogException.class);

            assertThatThrownBy(log::flush).hasMessageContaining("offline");
            assertThat(log.flushedOffset()).isZero();
        }
    }

    @Test
    void aChannelForSendfileStaysOpenThroughEvictionAndCloseUntilItIsReleased() throws IOException {
        StoreFile file = create("a", "one");
        file.force();
        FileChannel channel = Objects.requireNonNull(file.channel());

        evictAll();
        file.close();
        cache.delete(folder.resolve("a"));

        assertThat(channel.read(ByteBuffer.allocate(10), 0)).isEqualTo(3);
        file.releaseChannel();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void sendfileGetsAtMostHalfOfTheCache() throws IOException {
        List<StoreFile> files = fillWithDirtyFiles();
        assertThat(files.get(0).channel()).isNotNull();
        assertThat(files.get(1).channel()).isNotNull();

        assertThat(files.get(2).channel()).isNull();
        files.get(0).releaseChannel();
        assertThat(files.get(2).channel()).isNotNull();

        files.get(1).releaseChannel();
        files.get(2).releaseChannel();
    }

    @Test
    void anEvictedFileFollowsItsRenameAndThatOfItsDirectory() throws IOException {
        cache.createDirectories(folder.resolve("t-1"));
        cache.createDirectories(folder.resolve("t-1-0"));
        StoreFile moved = create("t-1/a", "moved");
        StoreFile neighbour = create("t-1-0/a", "neighbour");
        evictAll();

        cache.rename(folder.resolve("t-1/a"), folder.resolve("t-1/b"));
        cache.rename(folder.resolve("t-1"), folder.resolve("gone"));
        cache.createDirectories(folder.resolve("t-1"));
        create("t-1/b", "successor");

        assertThat(read(moved)).isEqualTo("moved");
        assertThat(read(neighbour)).isEqualTo("neighbour");
    }

    @Test
    void anEvictedFileThatIsReplacedOrDeletedKeepsItsOwnBytes() throws IOException {
        StoreFile replaced = create("a", "old");
        StoreFile compacted = create("a.new", "compacted");
        StoreFile deleted = create("b", "deleted");
        evictAll();

        cache.rename(folder.resolve("a.new"), folder.resolve("a"));
        cache.delete(folder.resolve("b"));
        create("b", "successor");
        evictAll();

        assertThat(read(replaced)).isEqualTo("old");
        assertThat(read(deleted)).isEqualTo("deleted");
        assertThat(read(compacted)).isEqualTo("compacted");
    }

    @Test
    void deletingAnEvictedFileThatIsAlreadyMissingDoesNothing() throws IOException {
        create("a", "one");
        evictAll();
        Files.delete(folder.resolve("a"));

        cache.delete(folder.resolve("a"));

        assertThat(folder.resolve("a")).doesNotExist();
    }

    @Test
    void aTruncationOfAnEvictedFileIsFsyncedLikeAWrite() throws IOException {
        StoreFile file = create("a", "one two");
        evictAll();

        file.truncate(3);
        evictAll();

        assertThat(hasDescriptor(file)).isFalse();
        assertThat(disk.closedDirty).isEmpty();
        assertThat(read(file)).isEqualTo("one");
    }

    @Test
    void aCacheOfDirtyFilesRejectsAnOpenUntilTheBackgroundTaskHasRun() throws IOException {
        fillWithDirtyFiles();

        assertThatThrownBy(() -> create("a", "one")).isInstanceOf(NoDescriptorException.class);
        assertThat(disk.fsyncs).hasValue(0);
        assertThat(cache.stats().shortages()).isOne();

        runBackground();
        assertThat(read(create("a", "one"))).isEqualTo("one");
    }

    @Test
    void aProcessWithoutDescriptorsGetsOneFromACleanFile() throws IOException {
        create("a", "one").force();
        disk.limit = 1;

        assertThat(read(create("b", "two"))).isEqualTo("two");
    }

    @Test
    void aProcessWithoutDescriptorsGetsOneFromADirtyFileAfterItsFsync() throws IOException {
        create("a", "one");
        disk.limit = 1;
        assertThatThrownBy(() -> create("b", "two")).isInstanceOf(NoDescriptorException.class);

        runBackground();

        assertThat(read(create("b", "two"))).isEqualTo("two");
        assertThat(disk.closedDirty).isEmpty();
    }

    @Test
    void concurrentWritesTruncationsAndRenamesStayCorrectWithinTheLimit() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            FileCache shared = new FileCache(disk.store(), LIMIT, threads);
            List<Future<Boolean>> users = new ArrayList<>();
            for (int seed = 0; seed < 6; seed++) {
                int own = seed;
                Callable<Boolean> user = () -> DescriptorWait.call(() -> useFiles(shared, own));
                users.add(threads.submit(user));
            }
            for (Future<Boolean> user : users) {
                user.get();
            }
            assertThat(shared.stats().evictionSyncs()).isPositive();
        }
        assertThat(disk.mostOpen).hasValue(LIMIT);
        assertThat(disk.closedDirty).isEmpty();
    }

    private boolean useFiles(FileCache shared, int seed) throws IOException {
        Random random = new Random(seed);
        StoreFile[] files = new StoreFile[3];
        Path[] paths = new Path[files.length];
        String[] contents = {"", "", ""};
        for (int i = 0; i < files.length; i++) {
            paths[i] = folder.resolve(seed + "-" + i);
            files[i] = shared.openCached(paths[i], Open.CREATE);
        }
        for (int step = 0; step < 500; step++) {
            int i = random.nextInt(files.length);
            switch (random.nextInt(5)) {
                case 0 -> {
                    contents[i] = contents[i].substring(0, contents[i].length() / 2);
                    files[i].truncate(contents[i].length());
                }
                case 1 -> {
                    Path next = folder.resolve(seed + "-" + i + "-" + step);
                    shared.rename(paths[i], next);
                    paths[i] = next;
                }
                case 2 -> files[i].force();
                default -> {
                    contents[i] += step;
                    write(files[i], contents[i]);
                }
            }
            assertThat(read(files[i])).isEqualTo(contents[i]);
        }
        for (StoreFile file : files) {
            file.force();
            file.close();
        }
        return true;
    }

    private StoreFile create(String name, String content) throws IOException {
        StoreFile file = cache.openCached(folder.resolve(name), Open.CREATE);
        created.add(file);
        write(file, content);
        return file;
    }

    private List<StoreFile> fillWithDirtyFiles() throws IOException {
        List<StoreFile> files = new ArrayList<>();
        for (int i = 0; i < LIMIT; i++) {
            files.add(create("dirty" + i, "x"));
        }
        return files;
    }

    /** Writes other files until every file that can be evicted has lost its descriptor. */
    private void evictAll() throws IOException {
        List<StoreFile> others = new ArrayList<>();
        for (int i = 0; i < 3 * LIMIT; i++) {
            runBackground();
            others.add(create("other" + created.size(), "x"));
        }
        for (StoreFile other : others) {
            other.force();
            other.close();
        }
    }

    private void runBackground() {
        for (Runnable task = background.poll(); task != null; task = background.poll()) {
            task.run();
        }
    }

    /** A file without a descriptor reports that nothing is in memory. */
    private static boolean hasDescriptor(StoreFile file) {
        try {
            return file.isInMemory(0, 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void write(StoreFile file, String content) throws IOException {
        file.write(ByteBuffer.wrap(content.getBytes(UTF_8)), 0);
    }

    private static String read(StoreFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
        file.read(bytes, 0);
        return new String(bytes.array(), UTF_8);
    }
}
