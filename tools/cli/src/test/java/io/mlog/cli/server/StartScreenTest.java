package io.mlog.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.model.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartScreenTest {
    @Test
    void commandsNameTheAddressOnlyWhereItIsNotTheDefault() {
        assertThat(screen(new HostPort("127.0.0.1", 9094)))
                .contains("mlog produce hello\n")
                .contains("kcat -P -b 127.0.0.1:9094")
                .contains("http://127.0.0.1:9094/")
                .contains("ready in    321 ms");
        assertThat(screen(new HostPort("127.0.0.1", 1234)))
                .contains("mlog produce hello -b 127.0.0.1:1234")
                .contains("mlog consume hello -b 127.0.0.1:1234");
    }

    @Test
    void theCommandsNameTheBrokerIfAContextIsSelected() {
        assertThat(screen(new HostPort("127.0.0.1", 9094), true))
                .contains("mlog produce hello -b 127.0.0.1:9094");
    }

    @Test
    void listenerOnEveryInterfaceIsShownAsReachedFromHere() {
        assertThat(screen(new HostPort("0.0.0.0", 1234))).contains("http://127.0.0.1:1234/");
        assertThat(screen(new HostPort("::", 1234))).contains("http://[::1]:1234/");
    }

    @Test
    void durabilityAndAdvertisedAddressAreShown() {
        assertThat(screen(new HostPort("127.0.0.1", 1), "--flush=os", "--advertise-addr=node1"))
                .contains("NOT a power failure")
                .contains("advertised as node1:9094");
        assertThat(screen(new HostPort("127.0.0.1", 1))).contains("once it is fsynced");
    }

    @Test
    void whatIsOnIsToldAndTheCommandsFitIt() {
        HostPort address = new HostPort("127.0.0.1", 1);
        String key = "one-key-of-22-characters";
        assertThat(screen(address)).contains("plaintext", "security    none");
        assertThat(
                        screen(
                                address,
                                "--cluster-key=" + key,
                                "--tls-certificate=a.pem",
                                "--tls-key=a.pem",
                                "--login=optional",
                                "--acls=trial"))
                .contains(
                        "encrypted with",
                        "TLS required, client certificates off, authentication optional, ACLs trial")
                .contains("MLOG_CLIENT_CONFIG", "https://127.0.0.1:1/")
                .doesNotContain(key, "kcat -P -b");
    }

    @Test
    void dataUnderTemporaryDirectoriesIsWarnedAbout() {
        assertThat(StartScreen.temporaryDataDirectory(Path.of("/tmp/mlog"))).isPresent();
        assertThat(StartScreen.temporaryDataDirectory(Path.of("/var/../tmp/x"))).isPresent();
        assertThat(StartScreen.temporaryDataDirectory(Path.of("/var/lib/mlog"))).isEmpty();
        assertThat(StartScreen.temporaryDataDirectory(Path.of("/tmpx/mlog"))).isEmpty();
    }

    private static String screen(HostPort address, String... flags) {
        return screen(address, false, flags);
    }

    private static String screen(HostPort address, boolean hasContext, String... flags) {
        return StartScreen.text(
                "0.1",
                BrokerConfig.ofFlags(flags),
                "cluster-a",
                address,
                List.of(),
                Duration.ofMillis(321),
                hasContext);
    }
}
