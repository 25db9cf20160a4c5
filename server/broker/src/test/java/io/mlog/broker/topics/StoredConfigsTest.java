package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BoundListener;
import io.mlog.config.BrokerConfig;
import io.mlog.config.BrokerConfigs;
import io.mlog.config.ListenerProtocol;
import io.mlog.config.LiveConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.groups.GroupsConfig;
import io.mlog.groups.embed.GroupConfigTable;
import io.mlog.model.HostPort;
import io.mlog.services.AdvertisedAddresses;
import io.mlog.services.ConfigChange;
import io.mlog.services.ConfigChange.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Changes that reach a broker whose image has no config yet. */
class StoredConfigsTest {
    private static final ConfigOwner BILLING = ConfigOwner.group("billing");

    private final List<MetadataCommand> submitted = new ArrayList<>();

    /** Another broker may have set it a moment ago. */
    @Test
    void takingAwayIsLeftToTheMetadata() {
        StoredConfigs configs = configs(MetadataLevel.CONFIGS_OF_OTHERS);
        reset(configs, ConfigOwner.ALL_BROKERS, "log.retention.ms", false);
        reset(configs, BILLING, "consumer.session.timeout.ms", false);
        assertThat(configs.change(BILLING, List.of(), true, false)).isCompleted();
        assertThat(submitted)
                .containsExactly(
                        new SetConfigs(
                                ConfigOwner.ALL_BROKERS,
                                false,
                                List.of(new ConfigEdit.Reset("retention-ms"))),
                        new SetConfigs(
                                BILLING,
                                false,
                                List.of(new ConfigEdit.Reset("consumer.session.timeout.ms"))),
                        new SetConfigs(BILLING, true, List.of()));
    }

    /** {@code kafka-reassign-partitions --verify} takes away limits that were never set. */
    @Test
    void takingAwaySucceedsWhereTheMetadataKeepsNone() {
        StoredConfigs configs = configs(MetadataLevel.CONFIGS_OF_OTHERS - 1);
        reset(configs, ConfigOwner.broker(1), "leader.replication.throttled.rate", false);
        reset(configs, BILLING, "consumer.session.timeout.ms", true);
        assertThat(submitted).isEmpty();
    }

    @Test
    void aChangeNeverEntersALogThatOlderBrokersRead() {
        StoredConfigs configs = configs(MetadataLevel.CONFIGS_OF_OTHERS - 1);
        ConfigChange change = new ConfigChange("retention-ms", Operation.SET, "1000");

        assertThat(configs.change(ConfigOwner.ALL_BROKERS, List.of(change), false, false))
                .isCompletedExceptionally();
        assertThat(submitted).isEmpty();
    }

    private static void reset(
            StoredConfigs configs, ConfigOwner owner, String name, boolean validateOnly) {
        ConfigChange change = new ConfigChange(name, Operation.DELETE, null);
        assertThat(configs.change(owner, List.of(change), false, validateOnly)).isCompleted();
    }

    private StoredConfigs configs(int level) {
        MetadataImage image =
                new MetadataImage(
                        1,
                        1,
                        level,
                        "c",
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        1,
                        0,
                        Map.of(),
                        AccessImage.EMPTY);
        return new StoredConfigs(
                1,
                new Submitted(image),
                index -> CompletableFuture.completedFuture(image),
                new BrokerConfigs(
                        1,
                        new LiveConfig(BrokerConfig.ofFlags()),
                        List.of(
                                new BoundListener(
                                        AdvertisedAddresses.CLIENT_PORT,
                                        HostPort.parse("127.0.0.1:9094"),
                                        HostPort.parse("127.0.0.1:9094"),
                                        ListenerProtocol.PLAINTEXT))),
                () -> new GroupConfigTable(GroupsConfig.DEFAULTS));
    }

    /** Accepts every command, and its image stays behind. */
    private final class Submitted implements MetadataLog {
        private final MetadataImage image;

        Submitted(MetadataImage image) {
            this.image = image;
        }

        @Override
        public CompletableFuture<CommandResult> submit(MetadataCommand command) {
            submitted.add(command);
            return CompletableFuture.completedFuture(
                    new CommandResult.Done(2, new CommandResult.Outcome.Nothing()));
        }

        @Override
        public CompletableFuture<Long> barrier() {
            return CompletableFuture.completedFuture(1L);
        }

        @Override
        public MetadataImage image() {
            return image;
        }

        @Override
        public Leadership leadership() {
            return new Leadership(Optional.empty(), 1, List.of());
        }

        @Override
        public void close() {}
    }
}
