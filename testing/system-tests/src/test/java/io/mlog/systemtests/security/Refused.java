package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.time.Duration;

/** How our client fails when it cannot get in. */
final class Refused {
    private Refused() {}

    /** The request may take an hour, so a client that retried would outlast the test. */
    static void assertAtOnce(ConnectionConfig.Builder connection, ErrorCode code, String words) {
        try (AdminClient client =
                AdminClient.connect(connection.requestTimeout(Duration.ofHours(1)).build())) {
            assertThatThrownBy(client::listTopics)
                    .hasMessageContaining(words)
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(code));
        }
    }
}
