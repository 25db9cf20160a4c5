package io.mlog.tiering.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.StoredCluster;
import io.mlog.tiering.objects.Keys;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The collector of a cluster that was restored from "source", which had taken over "older". */
class CollectorTest {
    private static final long DELAY_MS = 1000;
    private static final TopicIdPartition ID = StoredCluster.ID;

    private final StoredCluster cluster = new StoredCluster("new");
    private final Collector collector =
            new Collector(cluster.objects, cluster, Runnable::run, cluster.timer, DELAY_MS);
    private final String ofOlder;
    private final String ofSource;
    private final RemoteLog restored;

    CollectorTest() throws IOException {
        Manifest first = cluster.append("older", Manifest.empty(StoredCluster.NAME, 0), 1);
        Manifest second = cluster.append("source", first, 2);
        ofOlder = Keys.of(ID, second.objects().getFirst());
        ofSource = Keys.of(ID, second.objects().getLast());
        cluster.append("new", second, 1);
        restored = cluster.lastPointer();
        for (String owner : List.of("older", "source", "stranger")) {
            cluster.put(new Backup(owner, 5, 5).key());
            cluster.put(
                    Keys.directory(owner, new TopicIdPartition(new TopicId(9, 9), 0))
                            + Keys.manifest(restored.version()));
            cluster.put(
                    Keys.directory(owner, new TopicIdPartition(ID.topicId(), 1))
                            + Keys.manifest(restored.version()));
        }
        apply(new RestoreStep.Begin(5, List.of("older"), 1, List.of()));
    }

    private void apply(RestoreStep... steps) {
        cluster.apply(new MetadataCommand.Restore("source", 5, List.of(steps)));
    }

    private void finish() {
        apply(
                new RestoreStep.Topic(
                        "orders",
                        ID.topicId(),
                        1,
                        Factor.UNKNOWN,
                        Map.of(),
                        StoredCluster.EPOCH,
                        List.of(restored)),
                new RestoreStep.Finish());
    }

    private void backUp() {
        new MetadataBackups(cluster.objects, Runnable::run, cluster.timer, BackupCipher.NONE)
                .offer(cluster.image());
    }

    private void collectAfterTheDelay() {
        backUp();
        cluster.timer.pass(DELAY_MS);
        collector.start();
    }

    @Test
    void objectsOfTopicsThatAreNotCreatedYetStayDuringARestore() throws IOException {
        List<String> written = cluster.keys("new/logs/");

        collectAfterTheDelay();
        collectAfterTheDelay();

        assertThat(cluster.keys("new/logs/")).isNotEmpty().isEqualTo(written);
    }

    @Test
    void aBackupThatACrashLeftUnfinishedIsDeletedOnceALaterOneIsOldEnough() throws IOException {
        String earlier = new Backup("new", 1, 5).key() + CheckedFile.TEMPORARY;
        String inProgress = new Backup("new", 1000, 5).key() + CheckedFile.TEMPORARY;
        cluster.put(earlier);
        cluster.put(inProgress);
        finish();

        collectAfterTheDelay();

        assertThat(cluster.keys(Keys.backups("new"))).contains(inProgress).doesNotContain(earlier);
    }

    @Test
    void aDrillDeletesNothingOfOtherClustersEvenWithTheirTopic() throws IOException {
        List<String> older = cluster.keys("older/");
        List<String> source = cluster.keys("source/");
        finish();
        cluster.deleteAndExpire();

        collectAfterTheDelay();

        assertThat(cluster.keys("new/logs/")).isEmpty();
        assertThat(cluster.keys("older/")).isEqualTo(older);
        assertThat(cluster.keys("source/")).isEqualTo(source);
    }

    @Test
    void afterTheDelayATakeOverLeavesOnlyTheReferencedObjectsOfTheChain() throws IOException {
        finish();
        collectAfterTheDelay();
        apply(new RestoreStep.TakeOver());
        backUp();
        collector.start();
        assertThat(cluster.keys("source/cluster/")).hasSize(1);

        collectAfterTheDelay();

        assertThat(cluster.keys("older/")).containsExactly(ofOlder);
        assertThat(cluster.keys("source/")).containsExactly(ofSource);
        assertThat(cluster.keys("stranger/")).hasSize(3);
    }

    @Test
    void inheritedObjectsGoWithTheirTopic() throws IOException {
        finish();
        apply(new RestoreStep.TakeOver());
        collectAfterTheDelay();
        cluster.deleteAndExpire();

        collectAfterTheDelay();

        assertThat(cluster.keys("older/")).isEmpty();
        assertThat(cluster.keys("source/")).isEmpty();
    }

    @Test
    void anUnreadableManifestKeepsTheInheritedObjectsOfItsPartition() throws IOException {
        finish();
        apply(new RestoreStep.TakeOver());
        cluster.put(Keys.directory("new", ID) + Keys.manifest(restored.version()));

        collectAfterTheDelay();

        assertThat(cluster.keys("")).contains(ofOlder, ofSource);
    }

    @Test
    void metadataThatWentBackInTimeKeepsTheObjectsThatItRefersTo() throws IOException {
        finish();
        MetadataImage copy = cluster.image();
        List<String> needed = cluster.keys("new/logs/");
        cluster.append("new", Manifest.empty(StoredCluster.NAME, restored.end()), 2);
        cluster.apply(
                new MetadataCommand.CommitRemote(
                        List.of(
                                new MetadataCommand.RemoteChange.Uploaded(
                                        ID, cluster.lastPointer()))));
        backUp();
        cluster.timer.pass(DELAY_MS);
        cluster.goBackTo(copy);

        collector.start();
        assertThat(cluster.keys("new/logs/")).containsAll(needed);

        cluster.apply(new MetadataCommand.AllocateProducerIds(1));
        collector.start();
        assertThat(cluster.keys("new/logs/")).containsAll(needed);
    }
}
