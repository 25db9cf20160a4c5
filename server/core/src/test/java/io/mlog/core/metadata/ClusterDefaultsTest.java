package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.Coverage;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterDefaultsTest {
    private static final String MIN_ISR = "min-insync-replicas";
    private static final String POLICY = "cleanup.policy";

    private final Commands cluster = Commands.clusterOf(3);

    @Test
    void theFirstTopicHasTheValuesOfTheFirstBrokerThatDeclares() {
        declare(Map.of(MIN_ISR, "3"), 2);
        declare(Map.of(MIN_ISR, "1"), 3);

        assertThat(cluster.withTopic(1, 2, 3).topic("t").minInsyncReplicas(3)).isEqualTo(3);
    }

    @Test
    void laterAValueIsAddedChangedAndRemovedOnlyByAllBrokers() {
        cluster.withTopic(1, 2, 3);
        List<Integer> seen = new ArrayList<>();

        for (Map<String, String> values :
                List.of(Map.of(MIN_ISR, "1"), Map.of(MIN_ISR, "3"), Map.<String, String>of())) {
            for (int broker = 1; broker <= 3; broker++) {
                declare(values, broker);
                seen.add(cluster.topic("t").minInsyncReplicas(3));
                assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                        .isEqualTo(cluster.image());
            }
        }

        assertThat(seen).containsExactly(2, 2, 1, 1, 1, 3, 3, 3, 2);
    }

    @Test
    void anOfflineBrokerCountsUntilItIsUnregistered() {
        cluster.withTopic(1, 2);
        declare(Map.of(MIN_ISR, "3"), 3);
        cluster.fence(3);
        declare(Map.of(MIN_ISR, "1"), 1, 2);
        assertThat(cluster.topic("t").minInsyncReplicas(2)).isEqualTo(2);

        cluster.done(new MetadataCommand.UnregisterBroker(3));

        assertThat(cluster.topic("t").minInsyncReplicas(2)).isEqualTo(1);
        assertThat(cluster.image().defaults().declared()).containsOnlyKeys(1, 2);
    }

    @Test
    void aDynamicValueOverridesTheAgreedOneAndReachesTheReplicas() {
        declare(Map.of(MIN_ISR, "1"), 1, 2, 3);
        MetadataImage before = cluster.withTopic(1, 2, 3).image();

        set(cluster, MIN_ISR, "3");

        assertThat(cluster.topic("t").minInsyncReplicas(3)).isEqualTo(3);
        assertThat(ImageDelta.between(before, cluster.image(), 1).changed()).hasSize(1);
        cluster.done(
                new MetadataCommand.ReplaceTopicConfigs("t", Map.of("min.insync.replicas", "2")));
        assertThat(cluster.topic("t").minInsyncReplicas(3)).isEqualTo(2);
    }

    @Test
    void theMinimumIsNotLoweredForATopicThatIsCreatedDuringAnOutage() {
        set(cluster, MIN_ISR, "2");
        cluster.fence(2, 3);

        cluster.done(cluster.topic("t", 1, 3));

        assertThat(cluster.topic("t").minInsyncReplicas(3)).isEqualTo(2);
    }

    @Test
    void enablingUncleanElectionsElectsALeaderForAnOfflinePartition() {
        cluster.withTopic(Map.of("min.insync.replicas", "1"), 1, 2).inSync("t", 0, 1);
        cluster.fence(1);
        cluster.tell(2, 0, 5);
        assertThat(cluster.shown("t", 0)).contains("leader none");

        set(cluster, "unclean-leader-election-enable", "true");

        assertThat(cluster.shown("t", 0)).contains("isr 2 leader 2");
    }

    @Test
    void theCleanupPolicyIsStoredInNewTopicsOnly() {
        cluster.withTopic(1);
        set(cluster, "cleanup-policy", "compact");

        assertThat(create("new", Map.of())).containsEntry(POLICY, "compact");
        assertThat(create("own", Map.of(POLICY, "delete"))).containsEntry(POLICY, "delete");
        assertThat(create(InternalTopics.SHARE_GROUP_STATE, Map.of())).isEmpty();
        assertThat(create("dlq", Map.of("errors.deadletterqueue.group.enable", "true")))
                .doesNotContainKey(POLICY);
        for (String topic : List.of("t", "new")) {
            cluster.done(new MetadataCommand.ReplaceTopicConfigs(topic, Map.of("flush", "os")));
        }
        assertThat(TopicSettings.of(cluster.topic("t"), Map.of(POLICY, "compact")).compact())
                .isFalse();
        set(cluster, "cleanup-policy", "delete");
        assertThat(cluster.topic("new").configs()).containsEntry(POLICY, "compact");
        cluster.done(new MetadataCommand.ReplaceTopicConfigs("new", Map.of()));
        assertThat(cluster.topic("new").configs())
                .as("a tool does not send an inherited config")
                .containsEntry(POLICY, "compact");
    }

    @Test
    void aRestoredTopicKeepsItsCleanupPolicy() {
        set(cluster, "cleanup-policy", "compact");
        var topic =
                new RestoreStep.Topic(
                        "t",
                        new TopicId(1, 2),
                        1,
                        Factor.UNKNOWN,
                        Map.of(),
                        9,
                        List.of(RemoteLog.NONE));

        cluster.done(
                new MetadataCommand.Restore(
                        "source",
                        40,
                        List.of(new RestoreStep.Begin(1, List.of(), 1, List.of()), topic)));

        assertThat(cluster.topic("t").configs()).isEmpty();
    }

    @Test
    void internalTopicsInheritNothingThatEndangersTheirState() {
        declare(Map.of(MIN_ISR, "1", "unclean-leader-election-enable", "true"), 1);
        create(InternalTopics.CONSUMER_OFFSETS, Map.of());
        create(InternalTopics.TRANSACTION_STATE, Map.of());
        var offsets = cluster.topic(InternalTopics.CONSUMER_OFFSETS);

        assertThat(offsets.inherited()).isEqualTo(Map.of("min.insync.replicas", "1"));
        assertThat(cluster.topic(InternalTopics.TRANSACTION_STATE).inherited()).isEmpty();
        assertThat(TopicSettings.of(offsets, Map.of("delete.retention.ms", "0")))
                .isEqualTo(TopicSettings.of(offsets, Map.of()));
    }

    @Test
    void theBackupKnowsThatADefaultDelaysUploads() {
        set(cluster, "remote-copy-lag-ms", "60000");
        create(InternalTopics.CONSUMER_OFFSETS, Map.of());
        create("t", Map.of("remote.storage.enable", "true"));
        assertThat(Coverage.of(cluster.topic("t"), "")).isEqualTo(Coverage.DELAYED);

        set(cluster, "remote-copy-lag-ms", "0");

        assertThat(cluster.image().remote().backlogs()).containsOnlyKeys(cluster.id("t", 0));
    }

    @Test
    void theReplicationFactorIsCappedByTheNumberOfBrokers() {
        set(cluster, ClusterDefaults.REPLICATION_FACTOR, "2");
        create("two", Map.of());
        set(cluster, ClusterDefaults.REPLICATION_FACTOR, "5");
        create("five", Map.of());

        assertThat(cluster.topic("two").replicationFactor()).isEqualTo(2);
        assertThat(cluster.topic("five").replicationFactor()).isEqualTo(3);
    }

    @Test
    void anEarlierMetadataVersionHasNoDefaults() {
        Commands older = Commands.clusterOf(3, MetadataLevel.TIERED_STORAGE);
        set(older, MIN_ISR, "1");

        older.refused(new MetadataCommand.DeclareDefaults(1, 1, Map.of(MIN_ISR, "1")));
        assertThat(older.withTopic(1, 2, 3).topic("t").minInsyncReplicas(3)).isEqualTo(2);
    }

    private Map<String, String> create(String name, Map<String, String> configs) {
        cluster.done(cluster.topic(name, 1, -1, List.of(), configs));
        return cluster.topic(name).configs();
    }

    private void declare(Map<String, String> values, int... brokers) {
        for (int broker : brokers) {
            var command = new MetadataCommand.DeclareDefaults(broker, cluster.boot(broker), values);
            cluster.done(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
        }
    }

    private static void set(Commands cluster, String name, String value) {
        cluster.done(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS, false, List.of(new ConfigEdit.Put(name, value))));
    }
}
