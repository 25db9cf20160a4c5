package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult.Refused;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataCommand.SetTopicConfigs;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running cluster goes over to newer rules once all its brokers know them. */
class LevelTest {
    @ParameterizedTest
    @CsvSource({
        "0.1.0-SNAPSHOT, 2",
        "0.2.0+level3, 3",
        "0.2.0+level3.1a2b3c4, 3",
        "0.2.0-SNAPSHOT+level12.1a2b3c4, 12",
        "0.2.0+levels3, 2",
        "1.0.0+vendor.level4, 4",
    })
    void aBrokersVersionTellsWhatItKnows(String version, int level) {
        assertThat(MetadataLevel.knownTo(version)).isEqualTo(level);
    }

    @Test
    void whatThisBuildTellsIsWhatItKnows() {
        assertThat(MetadataLevel.knownTo(MetadataLevel.told("0.2.0", "")))
                .isEqualTo(MetadataLevel.NEWEST);
        assertThat(MetadataLevel.knownTo(MetadataLevel.told("0.2.0", "1a2b3c4")))
                .isEqualTo(MetadataLevel.NEWEST);
    }

    @Test
    void theLevelRisesWhenTheLastBrokerKnowsIt() {
        Commands cluster = Commands.clusterOf(2, 2);
        RegisterBroker older = version(Commands.broker("node-3", 1, null), "0.1.0-SNAPSHOT");
        int id = cluster.start(older);
        Refused refused = cluster.refused(new RaiseLevel(3));
        assertThat(refused.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(refused.message()).contains("node-3", "0.1.0-SNAPSHOT", "metadata version 3");

        cluster.start(Commands.broker("node-3", 2, null));
        assertThat(MetadataLevel.knownToAll(cluster.image().brokers().values()))
                .isEqualTo(MetadataLevel.NEWEST);
        cluster.done(new RaiseLevel(3));

        assertThat(cluster.image().level()).isEqualTo(3);
        cluster.done(new RaiseLevel(2));
        assertThat(cluster.image().level()).isEqualTo(3);
        assertThat(cluster.broker(id).active()).isTrue();
    }

    @Test
    void untilThenTheCommandsOfTheNextLevelAreRefused() {
        Commands cluster = Commands.clusterOf(1, 2).withTopic(1);
        assertThat(cluster.refused(new ReportLogs(1, 1, List.of())).message())
                .contains("metadata version 2", "metadata version 3");
        assertThat(cluster.refused(new ElectLeaders(Election.LONGEST_LOG, List.of(), 1)).code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void untilThenTheConfigsOfTheNextLevelAreRefused() {
        Commands cluster = Commands.clusterOf(1, 3).withTopic(1);
        SetTopicConfigs put =
                new SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Put("message.timestamp.before.max.ms", "5")));
        SetTopicConfigs reset =
                new SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Reset("message.timestamp.before.max.ms")));

        assertThat(cluster.refused(put).message())
                .contains("metadata version 4", "metadata version 3");
        assertThat(cluster.refused(reset).message())
                .contains("metadata version 4", "metadata version 3");
        cluster.done(new RaiseLevel(4));
        cluster.done(put);

        assertThat(cluster.topic("t").configs())
                .containsEntry("message.timestamp.before.max.ms", "5");
    }

    /** Wider values of a config that was there before, and names that nobody knows. */
    @Test
    void untilThenTheNewValuesOfAConfigAreRefused() {
        Commands cluster = Commands.clusterOf(1, 4).withTopic(1);
        assertThat(refusal(cluster, "compression.type", "lz4"))
                .contains(
                        "setting compression.type to 'lz4'",
                        "needs metadata version 5",
                        "is at metadata version 4");
        assertThat(refusal(cluster, "unclean.leader.election.enable", "TRUE"))
                .contains("metadata version 5");
        assertThat(refusal(cluster, "flush.ms", "5")).contains("metadata version 5");
        assertThat(refusal(cluster, "vendor.x", "5")).contains("'vendor.x' is not a topic config");
        cluster.done(put("compression.type", "producer"));
        assertThat(refusal(cluster, "compression.type", "LZ4"))
                .contains("allowed values: producer,");

        cluster.done(new RaiseLevel(5));
        cluster.done(put("compression.type", "lz4"));
        cluster.done(put("cleanup.policy", ""));
        cluster.done(put("vendor.x", " As it is "));
        cluster.done(put("unclean.leader.election.enable", "TRUE"));
        cluster.done(new SetTopicConfigs("t", List.of(new ConfigEdit.Reset("never.set"))));

        assertThat(cluster.topic("t").configs())
                .containsEntry("compression.type", "lz4")
                .containsEntry("cleanup.policy", "")
                .containsEntry("vendor.x", " As it is ")
                .containsEntry("unclean.leader.election.enable", "true");
        assertThat(refusal(cluster, "no name", "5")).contains("is not a valid topic config");
        assertThat(refusal(cluster, "vendor.y", "5".repeat(5000))).contains("5000 characters");
    }

    private static SetTopicConfigs put(String name, String value) {
        return new SetTopicConfigs("t", List.of(new ConfigEdit.Put(name, value)));
    }

    private static String refusal(Commands cluster, String name, String value) {
        Refused refused = cluster.refused(put(name, value));
        assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
        return refused.message();
    }

    /** Also what a node of the earlier build would write and hash. */
    @Test
    void untilThenNothingOfTheNextLevelIsInTheImage() {
        Commands cluster = Commands.clusterOf(3, 2).withTopic(1, 2, 3);
        cluster.fence(1, 2, 3);

        PartitionImage partition = cluster.topic("t").partitions().getFirst();

        assertThat(partition.eligible()).isEmpty();
        assertThat(partition.logs()).isEmpty();
    }

    private static RegisterBroker version(RegisterBroker broker, String version) {
        return new RegisterBroker(
                broker.nodeId(),
                broker.directoryId(),
                broker.bootEpoch(),
                broker.clientAddress(),
                broker.rpcAddress(),
                broker.raftAddress(),
                broker.rack(),
                version);
    }
}
