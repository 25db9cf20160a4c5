package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterViewsTest {
    @Test
    void aFrequentCauseDoesNotHideAnother() {
        Finding rare = new Finding(Finding.WARNING, "BEHIND", "group", "g", 0, "g is behind.");
        List<Finding> findings = new ArrayList<>(Collections.nCopies(2000, Finding.notChecked("")));
        findings.add(rare);

        Rows<Finding> shown = ClusterViews.bounded(findings);

        assertThat(shown.all()).isEqualTo(2001);
        assertThat(shown.rows()).hasSize(501).endsWith(rare);
    }
}
