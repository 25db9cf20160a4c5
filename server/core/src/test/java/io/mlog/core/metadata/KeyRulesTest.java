package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeLink;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRulesTest {
    private static final String INDEX = "key.partitioner=murmur2 key.index=true";
    private static final String CONDITIONS = INDEX + " key.conditions=true";
    private static final String WINDOW =
            INDEX + " deduplication.window.ms=1000 message.timestamp.type=LogAppendTime";
    private static final ElectLeaders UNCLEAN =
            new ElectLeaders(Election.UNCLEAN, List.of(new TopicPartition("t", 0)), 0);

    private final Commands cluster = Commands.clusterOf(2);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    flush=os              | key.index=true                      | key.partitioner=murmur2
                    flush=os              | key.conditions=true                 | key.index=true and key.partitioner=murmur2
                    key.partitioner=crc32 | key.conditions=true                 | key.index=true
                    key.partitioner=crc32 | deduplication.window.ms=5           | key.index=true
                    INDEX                 | key.partitioner=any                 | key.partitioner=murmur2
                    INDEX                 | deduplication.window.ms=5           | message.timestamp.type=LogAppendTime
                    CONDITIONS            | key.index=false                     | key.index=true
                    CONDITIONS            | unclean.leader.election.enable=true | unclean.leader.election.enable=false
                    WINDOW                | unclean.leader.election.enable=true | unclean.leader.election.enable=false
                    WINDOW                | message.timestamp.type=CreateTime   | message.timestamp.type=LogAppendTime
                    WINDOW                | retention.ms=999                    | retention.ms=1000
                    WINDOW                | retention.bytes=1000000             | retention.bytes=-1
                    WINDOW                | min.compaction.lag.ms=999           | min.compaction.lag.ms=1000
                    WINDOW                | max.compaction.lag.ms=999           | max.compaction.lag.ms=1000
                    """)
    void aContradictionIsRejectedOnEveryPathWithTheValueToSet(
            String base, String change, String remedy) {
        String valid =
                Map.of("INDEX", INDEX, "CONDITIONS", CONDITIONS, "WINDOW", WINDOW)
                        .getOrDefault(base, base);
        Map<String, String> invalid = configs(valid + " " + change);
        cluster.withTopic(configs(valid), 1);
        cluster.done(new ChangeLink(new LinkStep.Create(LinkCommandsTest.link("old", "other"))));

        for (MetadataCommand command :
                List.of(
                        alter(change),
                        new MetadataCommand.ReplaceTopicConfigs("t", invalid),
                        cluster.topic("new", 1, 1, List.of(), invalid),
                        new ChangeLink(
                                new LinkStep.AddTopic(
                                        "old", "new", new TopicId(9, 9), 1, invalid, 0)))) {
            CommandResult.Refused rejected = cluster.refused(command);
            assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
            assertThat(rejected.message()).contains("set " + remedy);
        }
    }

    @Test
    void limitsThatCoverTheWindowAreAcceptedAndAllFeaturesCanBeDisabledAtOnce() {
        cluster.withTopic(configs(WINDOW + " key.conditions=TRUE"), 1);
        cluster.done(alter("retention.ms=1000 retention.bytes=-1 min.compaction.lag.ms=1000"));
        assertThat(keys()).isEqualTo(new KeySettings(KeyPartitioner.MURMUR2, true, true, 1000));

        cluster.done(
                alter(
                        "key.partitioner=any key.index=false key.conditions=false deduplication.window.ms=0 retention.ms=1"));
        assertThat(keys()).isEqualTo(KeySettings.NONE);
    }

    @Test
    void anInternalTopicHasNoPartitioner() {
        var creation =
                cluster.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1, List.of(), configs(INDEX));

        assertThat(cluster.refused(creation).message()).contains("internal topic");
    }

    @Test
    void aDefaultThatWouldDeleteIdsDoesNotApplyAlsoAfterAnUndeletion() {
        cluster.withTopic(configs(WINDOW), 1);
        TopicId id = cluster.topic("t").id();
        cluster.done(setDefaults("retention-ms=5 retention-bytes=5"));
        cluster.done(new MetadataCommand.DeleteTopic("t", id));
        cluster.done(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Undelete(
                                id, "t", List.of(new KeptStep.Holders(List.of(1), 0)))));

        TopicSettings settings =
                TopicSettings.of(cluster.topic("t"), configs("retention.ms=5 retention.bytes=5"));
        assertThat(RetentionPolicy.of(cluster.image(), cluster.topic("t")))
                .isEqualTo(new RetentionPolicy(1000, -1));
        assertThat(settings.retentionMs()).isEqualTo(1000);
        assertThat(settings.retentionBytes()).isEqualTo(-1);
        assertThat(settings.compaction().minLagMs()).isEqualTo(1000);
    }

    @ParameterizedTest
    @ValueSource(strings = {CONDITIONS, WINDOW})
    void noUncleanElectionHappensUntilTheFeaturesAreDisabled(String features) {
        cluster.withTopic(configs(features), 1, 2);
        cluster.inSync("t", 0, 1);
        cluster.fence(1);
        cluster.tell(2, 0, 5);

        cluster.done(setDefaults("unclean-leader-election-enable=true"));
        cluster.done(alter("flush=os"));
        cluster.restart(2);
        cluster.unfence(2);
        cluster.tell(2, 0, 5);
        cluster.results(new ElectLeaders(Election.UNCLEAN, List.of(), 5));
        assertThat(cluster.results(UNCLEAN).getFirst().toString())
                .contains("POLICY_VIOLATION", "--config key.conditions=false");
        assertThat(cluster.shown("t", 0)).contains("leader none");

        cluster.done(alter("key.conditions=false deduplication.window.ms=0"));
        assertThat(cluster.shown("t", 0)).contains("leader 2");
    }

    @Test
    void aTopicWithAPartitionerGainsPartitionsOnlyThroughALink() {
        cluster.withTopic(configs("key.partitioner=crc32"), 1);
        assertThat(
                        cluster.refused(new MetadataCommand.CreatePartitions("t", 2, List.of()))
                                .message())
                .contains("key.partitioner=crc32");

        TopicId id = new TopicId(9, 9);
        cluster.done(new ChangeLink(new LinkStep.Create(LinkCommandsTest.link("old", "other"))));
        cluster.done(
                new ChangeLink(new LinkStep.AddTopic("old", "copy", id, 2, configs(INDEX), 0)));
        MetadataImage before = cluster.image();
        cluster.done(new ChangeLink(new LinkStep.AddPartitions(id, 3, 0)));

        assertThat(ImageDelta.between(before, cluster.image(), 1).changed())
                .as("the partitions that learn the new count")
                .hasSize(3);
    }

    @Test
    void whatTheEarlierMetadataVersionStoredHasNoEffectAndIsRemovedByTheRaise() {
        Commands held = Commands.clusterOf(1, MetadataLevel.KEYED_TOPICS - 1);
        held.withTopic(configs(CONDITIONS + " deduplication.window.ms=soon"), 1);
        held.done(alter("unclean.leader.election.enable=true"));
        held.done(new MetadataCommand.CreatePartitions("t", 2, List.of()));
        TopicSettings settings = TopicSettings.of(held.topic("t"), Map.of());
        assertThat(settings.appliedIn(held.image(), held.topic("t").id()).keys())
                .isEqualTo(KeySettings.NONE);

        held.done(new MetadataCommand.RaiseLevel(MetadataLevel.KEYED_TOPICS));

        assertThat(held.topic("t").configs()).containsOnlyKeys("unclean.leader.election.enable");
    }

    private KeySettings keys() {
        return KeySettings.of(cluster.image(), cluster.topic("t"));
    }

    private static MetadataCommand alter(String assignments) {
        return new MetadataCommand.SetTopicConfigs("t", edits(assignments));
    }

    private static MetadataCommand setDefaults(String assignments) {
        return new MetadataCommand.SetConfigs(ConfigOwner.ALL_BROKERS, false, edits(assignments));
    }

    private static List<ConfigEdit> edits(String assignments) {
        return configs(assignments).entrySet().stream()
                .<ConfigEdit>map(each -> new ConfigEdit.Put(each.getKey(), each.getValue()))
                .toList();
    }

    private static Map<String, String> configs(String assignments) {
        Map<String, String> configs = new HashMap<>();
        for (String assignment : assignments.split(" ", -1)) {
            String[] parts = assignment.split("=", 2);
            configs.put(parts[0], parts[1]);
        }
        return configs;
    }
}
