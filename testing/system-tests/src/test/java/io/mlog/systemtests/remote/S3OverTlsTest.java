package io.mlog.systemtests.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.TlsBucket;
import io.mlog.tiering.feature.ObjectStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class S3OverTlsTest {
    @Test
    void certificateMustBeFromATrustedCaAndForTheEndpointsHost(@TempDir Path directory)
            throws Exception {
        try (TlsBucket bucket = TlsBucket.start(directory)) {
            String ca = "--remote-ca=" + bucket.ca();

            assertThatThrownBy(() -> delete(bucket)).hasMessageContaining("set remote-ca");
            assertThatThrownBy(() ->
                            delete(
                                    bucket,
                                    ca,
                                    "--remote-endpoint=https://localhost:" + bucket.port()))
                    .hasMessageContaining("check its host name");
            assertThat(bucket.requests()).isEmpty();

            delete(bucket, ca);
            assertThat(bucket.requests()).containsExactly("DELETE /records/key");
        }
    }

    private static void delete(TlsBucket bucket, String... flags) throws IOException {
        BrokerConfig config = BrokerConfig.read(List.of(flags), bucket.environment());
        try (ObjectStore store = ObjectStores.open(config.settings(), new RealFileStore())) {
            store.delete("key");
        }
    }
}
