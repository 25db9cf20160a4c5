package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command names the quota that delays it. */
@Timeout(180)
final class ThrottledCommandsTest {
    @Test
    void aThrottledCommandDoesNotBlameTheBroker(@TempDir Path directory) throws Exception {
        try (TestBroker broker = TestBroker.in(directory);
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.start();
            admin.createTopic("orders");
            admin.alterQuota(
                    new QuotaEntity(Optional.empty(), Optional.of("json-rpc")),
                    Map.of(QuotaKey.REQUEST_PERCENTAGE, 1e-6),
                    List.of());

            for (String command : List.of("export", "group lag", "why cluster", "clients")) {
                Ran ran =
                        Commands.run(
                                Duration.ofMinutes(1),
                                Launch.bin("mlog", command.split(" ", -1))
                                        .with("--addrs", broker.address(), "--timeout", "1s"));

                assertThat(ran.exit()).as(command).isEqualTo(1);
                assertThat(ran.err().lines().toList().getLast())
                        .contains("exceeds a quota, and is throttled by " + broker.address())
                        .doesNotContain("did not respond");
            }
        }
    }
}
