package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.CommandResult.Refused;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.command.MetadataCommand.UnregisterBroker;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The configs of brokers and groups in the metadata. */
class StoredConfigsTest {
    private static final ConfigOwner BILLING = ConfigOwner.group("billing");

    private static SetConfigs put(ConfigOwner owner, String name, String value) {
        return new SetConfigs(owner, false, List.of(new ConfigEdit.Put(name, value)));
    }

    @Test
    void eachOwnerHasItsOwn() {
        Commands cluster = Commands.clusterOf(2);
        cluster.done(put(ConfigOwner.ALL_BROKERS, "retention-ms", "5"));
        cluster.done(put(ConfigOwner.broker(2), "retention-ms", "6"));
        cluster.done(put(BILLING, "retention-ms", "7"));
        cluster.done(put(BILLING, "other", "8"));

        assertThat(cluster.image().configs())
                .isEqualTo(
                        Map.of(
                                ConfigOwner.ALL_BROKERS,
                                Map.of("retention-ms", "5"),
                                ConfigOwner.broker(2),
                                Map.of("retention-ms", "6"),
                                BILLING,
                                Map.of("retention-ms", "7", "other", "8")));
        MetadataImage stored =
                ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())));
        assertThat(stored).isEqualTo(cluster.image());
    }

    @Test
    void replacingForgetsWhatIsNotPut() {
        Commands cluster = Commands.clusterOf(1);
        cluster.done(put(BILLING, "a", "1"));
        cluster.done(new SetConfigs(BILLING, true, List.of(new ConfigEdit.Put("b", "2"))));
        assertThat(cluster.image().configs(BILLING)).isEqualTo(Map.of("b", "2"));

        cluster.done(new SetConfigs(BILLING, false, List.of(new ConfigEdit.Reset("b"))));
        assertThat(cluster.image().configs()).isEmpty();
    }

    @Test
    void aForgottenBrokersAreForgotten() {
        Commands cluster = Commands.clusterOf(2);
        cluster.done(put(ConfigOwner.broker(2), "a", "1"));
        cluster.fence(2);
        cluster.done(new UnregisterBroker(2));
        assertThat(cluster.image().configs()).isEmpty();
    }

    @Test
    void whatCannotBeKeptIsRefused() {
        Commands cluster = Commands.clusterOf(2);
        assertThat(refusal(cluster, put(ConfigOwner.broker(3), "a", "1")))
                .contains("broker '3' does not exist", "[1, 2]");
        assertThat(refusal(cluster, put(ConfigOwner.group(""), "a", "1"))).contains("0 characters");
        assertThat(refusal(cluster, put(BILLING, "a", "1".repeat(5000)))).contains("5000");
        assertThat(
                        refusal(
                                cluster,
                                new SetConfigs(
                                        BILLING, false, List.of(new ConfigEdit.Append("a", "1")))))
                .contains("a is not a list");
    }

    @Test
    void earlierLevelsRefuseThem() {
        Commands cluster = Commands.clusterOf(1, 5);
        Refused refused = cluster.refused(put(BILLING, "a", "1"));
        assertThat(refused.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(refused.message()).contains("metadata version 5", "metadata version 6");
        cluster.done(new RaiseLevel(6));
        cluster.done(put(BILLING, "a", "1"));
    }

    private static String refusal(Commands cluster, SetConfigs command) {
        Refused refused = cluster.refused(command);
        assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
        return refused.message();
    }
}
