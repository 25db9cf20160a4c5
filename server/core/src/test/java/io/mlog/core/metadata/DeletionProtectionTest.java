package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionProtectionTest {
    private static final String PROTECTION = "deletion.protection";
    private static final MetadataCommand DELETE =
            new MetadataCommand.DeleteTopic("t", TopicId.ZERO);

    private final Commands cluster = Commands.clusterOf(2);

    @Test
    void aTopicIsDeletedOnlyAfterItsProtectionIsRemoved() {
        protect("flush=os");
        assertThat(rejection(DELETE))
                .contains("mlog topic alter t --config deletion.protection=false");

        cluster.done(alter(PROTECTION + "=false"));
        cluster.done(DELETE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    flush=os                   | retention.ms=7
                    retention.ms=8             | retention.ms=7
                    flush=os                   | retention.bytes=1000
                    flush=os                   | cleanup.policy=compact
                    flush=os                   | cleanup.policy=delete,compact
                    cleanup.policy=compact     | cleanup.policy=compact,delete
                    cleanup.policy=            | cleanup.policy=delete
                    remote.storage.enable=true | remote.storage.enable=false
                    """)
    void aChangeThatDeletesRecordsNeedsAnEarlierRequestThatRemovesTheProtection(
            String before, String change) {
        protect(before);
        rejection(alter(change));
        rejection(alter(change, PROTECTION + "=false"));
        rejection(new MetadataCommand.ReplaceTopicConfigs("t", configs(change)));

        cluster.done(alter(PROTECTION + "=false"));
        cluster.done(alter(change));
    }

    @Test
    void changesThatKeepRecordsAreAccepted() {
        protect("retention.ms=7");
        cluster.done(alter("retention.ms=8", "segment.bytes=2048"));
        cluster.done(setting(ConfigOwner.ALL_BROKERS, "1"));
        cluster.done(alter("cleanup.policy="));
    }

    @Test
    void aLowerInheritedDefaultIsRejectedWithoutNamingTheTopic() {
        cluster.done(setting(ConfigOwner.ALL_BROKERS, "100"));
        protect("flush=os");

        assertThat(rejection(setting(ConfigOwner.ALL_BROKERS, "99"))).doesNotContain("'t'", " t ");
        rejection(setting(ConfigOwner.broker(2), "99"));
        cluster.done(setting(ConfigOwner.ALL_BROKERS, "101"));
    }

    @Test
    void returningToALowerStartupDefaultIsRejected() {
        startWith("100");
        protect("retention.ms=200");

        rejection(
                new MetadataCommand.SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Reset("retention.ms"))));
    }

    @Test
    void aLowerStartupDefaultStoresTheFormerLimitInTheTopic() {
        startWith("100");
        protect("flush=os");
        startWith("5");

        assertThat(cluster.topic("t").configs()).containsEntry("retention.ms", "100");
        assertThat(RetentionPolicy.byDefault(cluster.image()).ms()).isEqualTo(5);
        assertThat(cluster.image().kept().topics()).isEmpty();
    }

    @Test
    void commandsOfAnEarlierVersionReplayAsIfTheConfigWereUnknown() {
        Commands earlier = Commands.clusterOf(1, MetadataLevel.KEPT_TOPICS - 1);
        earlier.withTopic(Map.of(PROTECTION, "yes please"), 1);
        earlier.done(alter(PROTECTION + "=true"));
        earlier.done(DELETE);

        assertThat(earlier.image().topic("t")).isEmpty();
    }

    private void protect(String config) {
        cluster.withTopic(configs(config, PROTECTION + "=TRUE"), 1);
    }

    private void startWith(String retentionMs) {
        for (int id : cluster.image().brokers().keySet()) {
            cluster.done(
                    new MetadataCommand.DeclareDefaults(
                            id, cluster.boot(id), Map.of("retention-ms", retentionMs)));
        }
    }

    private String rejection(MetadataCommand command) {
        CommandResult result = MetadataMachine.preview(cluster.image(), command);
        assertThat(result).isInstanceOf(CommandResult.Refused.class);
        CommandResult.Refused rejected = (CommandResult.Refused) result;
        assertThat(rejected.code()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(rejected.toException().reason()).contains(PROTECTION);
        return rejected.toException().reason();
    }

    private static MetadataCommand setting(ConfigOwner owner, String retentionMs) {
        return new MetadataCommand.SetConfigs(
                owner, false, List.of(new ConfigEdit.Put("retention-ms", retentionMs)));
    }

    private static MetadataCommand alter(String... assignments) {
        return new MetadataCommand.SetTopicConfigs(
                "t",
                configs(assignments).entrySet().stream()
                        .<ConfigEdit>map(each -> new ConfigEdit.Put(each.getKey(), each.getValue()))
                        .toList());
    }

    private static Map<String, String> configs(String... assignments) {
        Map<String, String> configs = new HashMap<>();
        Stream.of(assignments)
                .map(each -> each.split("=", 2))
                .forEach(each -> configs.put(each[0], each[1]));
        return configs;
    }
}
