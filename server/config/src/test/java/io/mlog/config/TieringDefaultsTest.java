package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class TieringDefaultsTest {
    private static final String STORE = "--remote-store=file:///store";

    @Test
    void tieringByDefaultRequiresAStoreAtTheStartAndLater() {
        assertThatThrownBy(() -> BrokerConfig.ofFlags("--remote-storage-default=true"))
                .hasMessageContaining("remote-store is not set");
        LiveConfig live = new LiveConfig(BrokerConfig.ofFlags());
        assertThatThrownBy(() -> live.check(TieringDefaults.REMOTE_STORAGE_DEFAULT, "true"))
                .hasMessageContaining("remote-store is not set");
    }

    @Test
    void withAStoreTheLocalRetentionMustNotExceedTheTotalRetention() {
        assertThatThrownBy(() ->
                        BrokerConfig.ofFlags(
                                STORE, "--retention-bytes=5", "--local-retention-bytes=-1"))
                .hasMessageContaining("local-retention-bytes -1 exceeds retention-bytes 5");
        LiveConfig live = new LiveConfig(BrokerConfig.ofFlags(STORE, "--local-retention-ms=10"));
        live.check(Settings.RETENTION_MS, "10");
        assertThatThrownBy(() -> live.check(Settings.RETENTION_MS, "9"))
                .hasMessageContaining("local-retention-ms 10 exceeds retention-ms 9");
    }

    @Test
    void theLocalRetentionIsADefaultOfTopics() {
        BrokerConfig config =
                BrokerConfig.ofFlags(
                        "--retention-ms=1", "--local-retention-ms=2", "--local-retention-bytes=3");

        assertThat(new TopicDefaultConfigs(new LiveConfig(config)).get())
                .containsEntry("local.retention.ms", "2")
                .containsEntry("local.retention.bytes", "3");
    }
}
