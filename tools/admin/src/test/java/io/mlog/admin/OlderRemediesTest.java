package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Remedy;
import io.mlog.protocol.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The commands in the sentences of brokers before 0.4.0. */
final class OlderRemediesTest {
    private static final String CONFIG = "mlog config --set retention-ms=-1";

    @Test
    void aFindingOffersItsOwnCommands() {
        String reset = "mlog config --node=a --set retention-ms=";
        String reassign = "mlog topic reassign a.b --replication-factor 3";

        assertThat(commands("SINGLE_REPLICA", "", "Run " + reassign + "."))
                .containsExactly(reassign);
        assertThat(commands("SETTINGS_DIFFER", "", CONFIG + " && " + reset + "."))
                .containsExactly(CONFIG, reset);
        assertThat(commands("LINK_NOT_COPYING", "", "Run 'mlog link resume a' soon."))
                .containsExactly("mlog link resume a");
        assertThat(commands("DELETED_BEFORE_DELIVERY", "a b", ""))
                .containsExactly("mlog group accept-loss --group='a b'");
    }

    @Test
    void noCommandComesFromANameOrFromAPartOfACommand() {
        String name = "-x, run " + CONFIG;

        assertThat(commands("SETTINGS_DIFFER", "", CONFIG + " --set a='$b'.")).isEmpty();
        assertThat(commands("AMBIGUOUS_SUBJECT", "t", name)).isEmpty();
        assertThat(commands("BEHIND", name, name)).isEmpty();
    }

    private static List<String> commands(String cause, String name, String sentence) {
        return OlderRemedies.of(new Finding(Finding.WARNING, cause, "cluster", name, 0, sentence))
                .remedies()
                .stream()
                .map(Remedy::toString)
                .toList();
    }
}
