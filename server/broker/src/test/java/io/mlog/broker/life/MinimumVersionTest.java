package io.mlog.broker.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MinimumVersionTest {
    private static final HostPort ADDRESS = new HostPort("127.0.0.1", 1);
    private static final String UNSUPPORTED = "0.3.0+level11";
    private static final String PREVIOUS = "0.4.0+level12";
    private static final String CURRENT = MetadataLevel.told("1", "");

    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private final MinimumVersion minimum = startedWith();

    @BeforeEach
    void registerABrokerOfEachRelease() {
        apply(new MetadataCommand.CreateCluster("c", 11));
        register("a", 1, UNSUPPORTED);
        register("b", 1, PREVIOUS);
        register("c", 1, CURRENT);
    }

    @Test
    void aStoredHoldIsNotEndedByTheHoldOfTheNextUpgrade() throws IOException {
        apply(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS,
                        false,
                        List.of(new ConfigEdit.Put("max-metadata-version", "11"))));

        assertThatThrownBy(
                        () -> startedWith("--max-metadata-version=12").checkHold(machine.image()))
                .hasMessageContainingAll("at metadata version 11", "mlog cluster finish-upgrade");
        startedWith("--finish-upgrade=true").checkHold(machine.image());
    }

    @Test
    void aRunningBrokerBefore040EndsTheStart() {
        assertThatThrownBy(() -> minimum.check(machine.image(), List.of(member("a", UNSUPPORTED))))
                .hasMessageContainingAll("a runs mlog 0.3.0", "stop every broker");
    }

    @Test
    void aRunningBrokerOf040EndsTheStartOnlyWhileAnOlderOneIsOffline() throws IOException {
        List<Member> running = List.of(member("b", PREVIOUS), member("c", CURRENT));
        assertThatThrownBy(() -> minimum.check(machine.image(), running))
                .hasMessageContainingAll("a last ran mlog 0.3.0", "decommission", "including b");

        register("a", 2, PREVIOUS);

        minimum.check(machine.image(), running);
    }

    @Test
    void anOfflineBrokerIsDisregardedOnceEveryEarlierReleaseIsFenced() {
        RaiseLevel raise = new RaiseLevel(MetadataLevel.OLDEST, true);
        apply(new MetadataCommand.UnfenceBroker(2, 1, List.of()));
        assertThat(MetadataMachine.preview(machine.image(), raise).toString())
                .contains("(b) runs 0.4.0", "not fenced");

        register("b", 2, CURRENT);
        assertThat(MetadataMachine.preview(machine.image(), new RaiseLevel(MetadataLevel.OLDEST)))
                .isInstanceOf(CommandResult.Refused.class);
        apply(raise);
        apply(new RaiseLevel(MetadataLevel.knownToAll(machine.image().brokers().values())));

        assertThat(machine.image().level()).isEqualTo(MetadataLevel.NEWEST);
    }

    private static MinimumVersion startedWith(String... flags) {
        return new MinimumVersion(new LiveConfig(BrokerConfig.ofFlags(flags)));
    }

    private static Member member(String node, String version) {
        return new Member(
                node, 1, "c", node, ADDRESS, ADDRESS, ADDRESS, version, MemberState.SERVING);
    }

    private void register(String node, long epoch, String version) {
        apply(
                new MetadataCommand.RegisterBroker(
                        node, node, epoch, null, ADDRESS, ADDRESS, null, version));
    }

    private void apply(MetadataCommand command) {
        MetadataCommand stored = CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));
        assertThat(machine.apply(machine.image().appliedIndex() + 1, stored))
                .isInstanceOf(CommandResult.Done.class);
    }
}
