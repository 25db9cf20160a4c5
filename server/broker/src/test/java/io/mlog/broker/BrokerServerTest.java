package io.mlog.broker;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.disk.StorageLostException;
import io.mlog.broker.life.ClusterServices;
import io.mlog.broker.life.LibrariesInMemory;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerServerTest {
    @TempDir Path root;
    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();

    private BrokerServer start(String... flags) throws IOException {
        return BrokerServer.start(
                BrokerConfig.ofFlags(flags), on(new RealFileStore(), new LibrariesInMemory()));
    }

    private BrokerServer.Host on(FileStore files, ClusterServices cluster) {
        return new BrokerServer.Host(files, cluster, Sockets.FASTEST, bug::complete);
    }

    private BrokerServer startHere(String... more) throws IOException {
        String[] flags = new String[more.length + 2];
        flags[0] = "--rpc-port=0";
        flags[1] = "--data-dir=" + root.resolve("data");
        System.arraycopy(more, 0, flags, 2, more.length);
        return start(flags);
    }

    private static HttpResponse<String> get(BrokerServer broker, String path)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://" + broker.clientAddress() + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private static Set<String> ourThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mlog-"))
                .collect(Collectors.toSet());
    }

    /** An event loop says that it has ended a moment before its thread does. */
    private static void noThreadIsLeft() throws InterruptedException {
        eventually("no thread is left", () -> ourThreads().isEmpty());
    }

    @Test
    void servesItsPagesAndLeavesNoThreadBehind() throws Exception {
        try (BrokerServer broker = startHere()) {
            assertThat(get(broker, "/ready").statusCode()).isEqualTo(200);
            assertThat(get(broker, "/").body()).contains(broker.clusterId(), "Topics");
            assertThat(get(broker, "/metrics").body()).contains("mlog_flushes_total");
            assertThat(broker.founded()).isTrue();
            assertThat(broker.brokerId()).isPositive();
        }
        noThreadIsLeft();
        assertThat(bug).isNotDone();
    }

    @Test
    void aBrokerInAnotherProgramGetsJavasOwnSockets() throws Exception {
        try (BrokerServer broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags("--rpc-port=0", "--data-dir=/srv/mlog"),
                        new BrokerServer.Host(
                                new MemoryFileStore(System::currentTimeMillis),
                                new LibrariesInMemory(),
                                Sockets.PORTABLE,
                                bug::complete))) {
            assertThat(broker.transport()).isEqualTo("nio");
            assertThat(get(broker, "/ready").statusCode()).isEqualTo(200);
        }
        noThreadIsLeft();
    }

    @Test
    void aSecondBrokerOnTheSameDirectoryIsRefused() throws Exception {
        try (BrokerServer broker = startHere()) {
            assertThat(broker.clusterId()).isNotEmpty();
            assertThatThrownBy(this::startHere)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(root.resolve("data").toString());
        }
    }

    @Test
    void aBrokerWhoseDiskTakesNothingAnyMoreAsksForItsEnd() throws Exception {
        MemoryFileStore disk = new MemoryFileStore(System::currentTimeMillis);
        try (BrokerServer broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags("--rpc-port=0", "--data-dir=/srv/mlog"),
                        on(disk, new LibrariesInMemory()))) {
            assertThat(get(broker, "/ready").statusCode()).isEqualTo(200);
            disk.faults().breakAfterChanges(0);

            assertThat(bug.get(10, TimeUnit.SECONDS))
                    .isInstanceOf(StorageLostException.class)
                    .hasMessageContaining("/srv/mlog is no longer writable");
        }
    }

    @Test
    void aNodeThatIsSentNothingWritesSomethingToCatchUp() throws Exception {
        startHere().close();

        try (BrokerServer broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags("--rpc-port=0", "--data-dir=" + root.resolve("data")),
                        on(new RealFileStore(), new LibrariesInMemory(BehindUntilWritten::new)))) {
            assertThat(get(broker, "/ready").statusCode()).isEqualTo(200);
        }
    }

    /** What a node sees whose log ends before what it had confirmed. */
    private static final class BehindUntilWritten implements MetadataLog {
        private final MetadataLog log;
        private volatile boolean written;

        BehindUntilWritten(MetadataLog log) {
            this.log = log;
        }

        @Override
        public CompletableFuture<CommandResult> submit(MetadataCommand command) {
            written = true;
            return log.submit(command);
        }

        @Override
        public CompletableFuture<Long> barrier() {
            return written
                    ? log.barrier()
                    : CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.REQUEST_TIMED_OUT, "this node did not catch up"));
        }

        @Override
        public MetadataImage image() {
            return log.image();
        }

        @Override
        public Leadership leadership() {
            return log.leadership();
        }

        @Override
        public void close() {
            log.close();
        }
    }

    @Test
    void aPartitionInTheDirectoryOfAnotherDoesNotPreventTheStart() throws Exception {
        startHere().close();
        Path data = root.resolve("data");
        try (DataDirectory directory =
                DataDirectory.open(
                        new RealFileStore(), data, 0, Clock.systemUTC(), new Random(1))) {
            directory.createLog(
                    new TopicPartition("orders", 0),
                    new TopicId(7, 8),
                    new LogConfig(1 << 20, 1000, 100, 1 << 20),
                    ProducerState.NONE);
        }
        Files.move(data.resolve("orders-0"), data.resolve("bills-0"));

        try (BrokerServer broker = startHere()) {
            assertThat(get(broker, "/ready").statusCode()).isEqualTo(200);
        }
        assertThat(data.resolve("bills-0")).isDirectory();
        assertThat(bug).isNotDone();
    }

    @Test
    void aDirectoryOfAnotherNodeIsRefusedWithBothNames() throws Exception {
        startHere("--node-id=alpha").close();

        assertThatThrownBy(() -> startHere("--node-id=beta"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to node alpha")
                .hasMessageContaining("configured as beta")
                .hasMessageContaining("--node-id alpha");
        noThreadIsLeft();
    }

    @Test
    void aBusyPortNamesFlagAndPort() throws Exception {
        try (BrokerServer broker = startHere()) {
            int port = broker.clientAddress().port();
            assertThatThrownBy(() ->
                            start("--rpc-port=" + port, "--data-dir=" + root.resolve("other")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("--rpc-port")
                    .hasMessageContaining(String.valueOf(port));
        }
    }
}
