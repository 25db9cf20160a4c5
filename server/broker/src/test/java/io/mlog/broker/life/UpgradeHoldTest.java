package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.Settings;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.balance.BalanceMode;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"8, auto, advise, ADVISE", "8, on, , ON", "8, off, , OFF", "9, auto, , ON"})
    void theBalancerKeepsItsModeAtVersion13(
            int bootstrapped, String flag, @Nullable String stored, BalanceMode mode) {
        MetadataMachine cluster = new MetadataMachine(MetadataImage.EMPTY);
        cluster.apply(1, new MetadataCommand.CreateCluster("c", bootstrapped));
        cluster.apply(2, new MetadataCommand.RaiseLevel(MetadataLevel.OLDEST));
        HostPort address = new HostPort("127.0.0.1", 1);
        cluster.apply(
                3,
                new MetadataCommand.RegisterBroker(
                        "a", "a", 1, null, address, address, null, MetadataLevel.told("1", "")));
        LiveConfig live = new LiveConfig(BrokerConfig.ofFlags("--balance", flag));
        UpgradeHold hold = new UpgradeHold(live, cluster::image);

        for (int index = 4; index <= 5; index++) {
            long next = index;
            hold.nextStep(cluster.image()).ifPresent(step -> cluster.apply(next, step));
        }

        MetadataImage image = cluster.image();
        live.follow(image, 1);
        assertThat(image.level()).isEqualTo(MetadataLevel.NEWEST);
        assertThat(image.configs(ConfigOwner.ALL_BROKERS).get("balance")).isEqualTo(stored);
        assertThat(live.now().balance().mode().in(image)).isEqualTo(mode);
    }

    private int limit() {
        return UpgradeHold.limit(new LiveConfig(startedWith("0")), machine.image());
    }

    private static BrokerConfig startedWith(String hold) {
        return BrokerConfig.ofFlags("--" + NAME, hold);
    }

    private void apply(MetadataCommand command) {
        assertThat(machine.apply(machine.image().appliedIndex() + 1, command))
                .isInstanceOf(CommandResult.Done.class);
    }
}
