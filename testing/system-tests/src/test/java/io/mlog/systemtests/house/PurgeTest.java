package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What {@code apt purge} deletes, on a temporary machine. */
final class PurgeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void theConfigurationStaysOnlyIfItHasAClusterKey() throws Exception {
        Launch isolated = InstallationsTest.ALONE;
        Tools.requireOrSkip("ip");
        Tools.requireOrSkip(
                Tools.isThere("unshare") && Commands.run(LIMIT, isolated.with("true")).exit() == 0,
                "this user cannot create namespaces");
        Path script = Checkout.root().resolve("testing/system-tests/src/test/shell/purge.sh");

        Launch purge = isolated.with("bash", script.toString(), Checkout.root().toString());

        assertThat(Commands.run(LIMIT, purge).ok().out()).contains("/etc/mlog is kept");
    }
}
