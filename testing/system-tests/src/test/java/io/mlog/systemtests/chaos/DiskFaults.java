package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.FutureTask;

/** What happens to disks and to the data on them. One thread. */
final class DiskFaults {
    /**
     * Less than {@code disk-reserve-bytes}: records are refused, and there is room for metadata.
     */
    private static final long LEFT_FOR_METADATA = 8 << 20;

    private static final int CHECKSUM_END = 21;

    private final Stage stage;
    private final FaultyCluster cluster;

    DiskFaults(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    /** One at a time: a disk may only be lost while the others have what was on it. */
    void wipe(Step step, Target target) throws Exception {
        cluster.awaitConverged();
        int node = stage.resolve(target);
        stage.begin(step, "kill -9 of node-" + node + ", and its disk is lost");
        cluster.kill9(node);
        cluster.wipe(node);
        stage.hold(step);
        cluster.startAgain(List.of(node));
        cluster.awaitConverged();
    }

    /** The node must wait for its paused peers, and then replicate from them. */
    void wipeFirstNode(Step step) throws Exception {
        cluster.awaitConverged();
        stage.begin(
                step, "node-1 loses its disk and starts with --bootstrap; the others are paused");
        cluster.kill9(1);
        cluster.wipe(1);
        for (int peer : cluster.othersThan(1)) {
            cluster.pause(peer);
        }
        BrokerProcess first = cluster.node(1);
        FutureTask<Duration> start = new FutureTask<>(() -> cluster.startWith(1, "--bootstrap"));
        Thread.ofPlatform().start(start);
        try {
            Await.until(
                    Duration.ofMinutes(1),
                    "node-1 waits for its peers",
                    () ->
                            start.isDone()
                                    || first.http("/ready").body().contains("has not responded"));
            stage.hold(step);
            if (start.isDone()) {
                throw new AssertionError("node-1 was ready without its peers after " + start.get());
            }
        } finally {
            for (int peer : cluster.othersThan(1)) {
                cluster.resume(peer);
            }
        }
        start.get();
        cluster.awaitConverged();
    }

    void fill(Step step, int node, boolean toTheLastByte) throws Exception {
        stage.begin(
                step,
                "the disk of node-%d is full%s"
                        .formatted(node, toTheLastByte ? " to the last byte" : ""));
        cluster.disk(node).fill(toTheLastByte ? 0 : LEFT_FOR_METADATA);
        try {
            stage.hold(step);
        } finally {
            cluster.disk(node).free();
        }
    }

    void hang(Step step, int node) throws Exception {
        stage.begin(step, "the disk of node-" + node + " hangs");
        cluster.disk(node).hang();
        try {
            stage.hold(step);
        } finally {
            cluster.disk(node).heal();
        }
    }

    /** Flips a bit in the checksum of the node's first batch. */
    void corrupt(Step step, Target target) throws Exception {
        cluster.awaitConverged();
        int node = stage.resolve(target);
        cluster.node(node).awaitSegmentsWritten();
        Path segment =
                Folders.files(cluster.node(node).dataDir().resolve(stage.topic().name() + "-0"))
                        .stream()
                        .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        stage.begin(step, "a bit flips in " + segment);
        byte[] intact = new byte[CHECKSUM_END];
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {

            file.readFully(intact);
            file.seek(intact.length - 1L);
            file.write(intact[intact.length - 1] ^ 1);
        }
        stage.tell(cluster.mlog(Duration.ofMinutes(5), "cluster", "scrub").ok().out().strip());
        try (InputStream repaired = Files.newInputStream(segment)) {
            assertThat(repaired.readNBytes(intact.length)).isEqualTo(intact);
        } catch (NoSuchFileException _) {
            stage.tell("retention or the balancer has removed the segment");
        }
        stage.hold(step);
    }

    void hideStore(Step step, Path store) throws Exception {
        stage.begin(step, "the remote store is missing");
        Path hidden = Files.move(store, store.resolveSibling("hidden-store"));
        try {
            stage.hold(step);
        } finally {
            Files.move(hidden, store);
        }
    }

    /** Each is started with the data of the other, and then with its own. */
    void swap(Step step, int node, int other) throws Exception {
        List<Integer> both = List.of(node, other);
        stage.begin(step, "kill -9 of " + Stage.names(both) + ", and their disks are swapped");
        cluster.kill9(both);
        stage.hold(step);
        refuse(node, other);
        refuse(other, node);
        cluster.startAgain(both);
    }

    private void refuse(int node, int owner) throws Exception {
        String what = "node-%d with the data of node-%d: ".formatted(node, owner);
        Path data = cluster.node(owner).dataDir();
        stage.tell(
                what
                        + cluster.refusal(node, data)
                                .orElseThrow(() -> new AssertionError(what + "it serves")));
    }

    /**
     * What was acknowledged since the copy was made is not in it. Whoever serves with it all the
     * same must get that from the others.
     */
    void putBackOld(Step step, int node) throws Exception {
        stage.begin(step, "kill -9 of node-" + node + ", and a copy of its data is put back later");
        cluster.kill9(node);
        Path copy = cluster.node(node).dataDir().resolveSibling("old-copy");
        Folders.copy(cluster.node(node).dataDir(), copy);
        cluster.startAgain(List.of(node));
        stage.awaitProgress();
        stage.hold(step);
        cluster.kill9(node);
        stage.tell(
                "node-%d with the old copy: %s"
                        .formatted(node, cluster.refusal(node, copy).orElse("it serves")));
        Folders.delete(copy);
        cluster.startAgain(List.of(node));
    }
}
