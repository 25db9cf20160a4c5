package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.Settings;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UpgradeHoldTest {
    private static final String NAME = Settings.MAX_METADATA_VERSION.name();

    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);

    @BeforeEach
    void registerTwoBrokersAtVersion12() {
        apply(new MetadataCommand.CreateCluster("c", 12));
        HostPort address = new HostPort("127.0.0.1", 1);
        for (String node : List.of("a", "b")) {
            apply(
                    new MetadataCommand.RegisterBroker(
                            node,
                            node,
                            1,
                            null,
                            address,
                            address,
                            null,
                            MetadataLevel.told("1", "")));
        }
    }

    @Test
    void aHoldOfOneBrokerBindsAControllerWithoutTheSetting() {
        assertThat(UpgradeHold.toStore(machine.image(), startedWith("0"))).isEmpty();
        assertThat(limit()).isEqualTo(MetadataLevel.NEWEST);

        UpgradeHold.toStore(machine.image(), startedWith("12")).ifPresent(this::apply);

        assertThat(limit()).isEqualTo(12);
        assertThat(UpgradeHold.toStore(machine.image(), startedWith("12"))).isEmpty();
    }

    @Test
    void aDynamicHoldOfAnyBrokerApplies() {
        apply(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.broker(2), false, List.of(new ConfigEdit.Put(NAME, "12"))));

        assertThat(limit()).isEqualTo(12);
    }

    @Test
    void aSettingThatIsLeftOverFromAFinishedUpgradeIsNotStored() {
        apply(new MetadataCommand.RaiseLevel(MetadataLevel.NEWEST));

        assertThat(UpgradeHold.toStore(machine.image(), startedWith("12"))).isEmpty();
    }

    private int limit() {
        return new UpgradeHold(new LiveConfig(startedWith("0")), machine::image)
                .limit(machine.image());
    }

    private static BrokerConfig startedWith(String hold) {
        return BrokerConfig.ofFlags("--" + NAME, hold);
    }

    private void apply(MetadataCommand command) {
        assertThat(machine.apply(machine.image().appliedIndex() + 1, command))
                .isInstanceOf(CommandResult.Done.class);
    }
}
