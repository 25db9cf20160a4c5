package io.mlog.cli.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WhyCommandTest {
    @Test
    void noProblemsAreClaimedOnlyIfEverythingWasChecked() {
        Finding advice = new Finding(Finding.NOTE, "SINGLE_REPLICA", "cluster", "", 0, "Advice.");

        assertThat(WhyCommand.clusterSentences(List.of(advice)))
                .containsExactly("No problems found.", "Advice.");
        assertThat(WhyCommand.clusterSentences(List.of(Finding.notChecked("Skipped."))))
                .containsExactly("Not everything could be checked.", "Skipped.");
    }
}
