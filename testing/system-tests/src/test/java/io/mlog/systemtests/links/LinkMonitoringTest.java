package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.console.Browser;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Where an operator sees a link, apart from {@code mlog link}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LinkMonitoringTest {
    private final String topic = Site.unique("orders");
    private final String group = Site.unique("billing");
    private TestBroker broker;
    private Site source;
    private Site target;

    @BeforeAll
    void link(@TempDir Path folder) throws Exception {
        source = Site.at(ApacheKafka.shared().address());
        broker = TestBroker.in(folder);
        broker.start();
        target = Site.at(broker.address());
        source.createTopic(topic, 2);
        source.produce(topic, 0, 20);
        source.commit(group, topic, 0, 4);
        target.link("old", source, topic);
        target.awaitCopy(source, topic);
    }

    @AfterAll
    void stop() {
        try (var _ = broker;
                var _ = source;
                var _ = target) {
            // Closes those that were started.
        }
    }

    @Test
    void theCommandsSayWhyATopicIsReadOnlyAndAGroupHasNoMembers() throws Exception {
        String reason = "read-only, because link old copies it";
        assertThat(target.mlog("why", "topic", topic).ok().out()).contains(reason);
        assertThat(target.mlog("why", "partition", topic + "-1").ok().out()).contains(reason);
        assertThat(target.mlog("topic", "describe", topic).ok().out()).contains(reason);
        assertThat(target.mlog("topic", "describe", topic, "--output", "json").ok().out())
                .contains("\"link\":{\"name\":\"old\",\"writable\":false,");
        assertThat(target.awaitOutput("in the other cluster", "why", "group", group))
                .contains("#linked_group")
                .doesNotContain("#no_reader");
    }

    @Test
    void theMetricsThatTheAlertsAndTheManualNameExist() throws Exception {
        String page = broker.http("/metrics").body();
        for (String file :
                List.of(
                        "infra/prometheus-alerts.yml",
                        "infra/grafana-dashboard.json",
                        "docs/operations/cluster-links.md",
                        "docs/operations/monitoring.md")) {
            assertThat(
                            Pattern.compile("mlog_link_\\w+")
                                    .matcher(Files.readString(Checkout.root().resolve(file)))
                                    .results())
                    .as(file)
                    .isNotEmpty()
                    .allSatisfy(name ->
                            assertThat(page).contains("\n" + name.group() + "{link=\"old\""));
        }
    }

    @Test
    void theConsolePausesAndResumesALinkAndShowsWhatPreventsItsCutover() throws Exception {
        try (Browser browser = new Browser()) {
            browser.visit("http://" + broker.address()).follow("Links").see("100 %").accessible();
            browser.follow("old").see("Ready for a cutover").accessible();

            browser.press("Pause…").see("mlog link pause old").press("Pause link").play("closed");
            browser.see("What prevents a cutover");
            source.produce(topic, 20, 27);
            browser.see("lag 7 offsets").accessible();
            browser.follow(topic).see("The link is paused.").miss("Produce record…").accessible();

            browser.follow("View link").press("Resume…").press("Resume link").see("lag 0 offsets");
            target.assertCopy(source, topic);
        }
    }
}
