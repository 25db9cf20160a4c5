package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader when an upload has begun. */
@Tag("scaled")
class TieredLeaderKillTest {
    private static final int KILLS = Scale.of(2, 50);

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void readerFromOffsetZeroGetsIdenticalBytesAndNoOrphanRemains(@TempDir Path directory)
            throws Exception {
        try (TieredCluster cluster = TieredCluster.startProcesses(directory)) {
            TieredTopic topic =
                    TieredTopic.create(
                            cluster.admin,
                            "killed",
                            TieredCluster.ALL,
                            Map.of("segment.bytes", "262144"));
            try (Numbered records = new Numbered(cluster.addresses(), topic)) {
                topic.awaitOnlyRemote(records.write(1));
                File objects =
                        cluster.store.objects(topic, ".data").getFirst().toFile().getParentFile();
                try (Repeated writer = new Repeated(100, () -> records.write(4));
                        Repeated reader = new Repeated(15_000, records::verify)) {
                    for (int kill = 0; kill < KILLS; kill++) {
                        BrokerProcess leader = cluster.broker(topic.describe().leader().id());
                        awaitNewFile(objects, kill % 2 == 0 ? ".data" : ".manifest");
                        leader.kill9();
                        leader.start();
                        topic.awaitInSync(3);
                        writer.check();
                        reader.check();
                    }
                }
                assertThat(topic.end()).isEqualTo(records.end());
                topic.awaitOnlyRemote(records.end());
                records.verify();
                awaitNoOrphans(cluster, topic, records.end());
            }
        }
    }

    /** An object first appears under a temporary name, which contains its own. */
    private static void awaitNewFile(File directory, String kind) {
        Set<String> known = names(directory);
        Await.untilTransient(
                TieredTopic.LIMIT,
                "an upload",
                () ->
                        names(directory).stream()
                                .anyMatch(name -> name.contains(kind) && !known.contains(name)));
    }

    private static Set<String> names(File directory) {
        return Set.copyOf(List.of(Objects.requireNonNull(directory.list())));
    }

    /** With contiguous objects, each record is stored once, and one manifest remains. */
    private static void awaitNoOrphans(TieredCluster cluster, TieredTopic topic, long records) {
        topic.await(
                "only the newest manifest and its objects remain",
                () -> {
                    var names =
                            cluster.store.objects(topic, "").stream()
                                    .map(path -> path.getFileName().toString())
                                    .toList();
                    var baseOffsets =
                            names.stream()
                                    .filter(name -> name.endsWith(".data"))
                                    .map(name -> name.substring(name.lastIndexOf('-')))
                                    .toList();
                    return names.stream()
                                            .filter(name ->
                                                    !name.endsWith(".data")
                                                            && !name.endsWith(".page"))
                                            .count()
                                    == 1
                            && Set.copyOf(baseOffsets).size() == baseOffsets.size()
                            && cluster.store.dataBytes(topic)
                                    < records * (Numbered.RECORD_BYTES + 100) + 400L * names.size();
                });
    }
}
