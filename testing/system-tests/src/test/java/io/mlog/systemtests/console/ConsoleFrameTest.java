package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What all pages share: paging, late errors, the icon and the read-only mode. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleFrameTest {
    private Browser browser;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory.resolve("data"));
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() throws Exception {
        try (var _ = browser;
                var _ = broker;
                var _ = admin) {
            // Closes those that were started.
        }
    }

    @Test
    void aPagePastTheEndShowsTheLastPage() throws Exception {
        admin.createTopic("wide", 102, 1, Map.of());

        visit("/topics/wide/partitions?skip=500")
                .see("101 to 102 of 102")
                .play("firstRows", "Partitions", "100", "101")
                .follow("Previous")
                .see("1 to 100 of 102");
        assertThat(broker.http("/api/topics?like=wide&skip=500").body())
                .contains("\"name\":\"wide\"", "\"skip\":0");
    }

    @Test
    void anErrorAfterEscapeStaysUntilItIsDismissed() throws Exception {
        admin.createTopic("taken");

        visit("/topics")
                .press("Create topic…")
                .fill("Name", "taken")
                .play("pressAndEscape", "Create", "create-topic")
                .see("already exists")
                .follow("Clients")
                .miss("Deleted topics")
                .see("already exists")
                .accessible()
                .press("Dismiss")
                .miss("already exists");
    }

    @Test
    void theIconIsFoundAfterNavigation() throws Exception {
        admin.createTopic("deep");

        visit("/topics").follow("deep").follow("Configs").play("iconLoads");
    }

    @Test
    void aReadOnlyConsoleShowsRecordsAndOffersNoAction(@TempDir Path directory) throws Exception {
        try (TestBroker guarded = TestBroker.in(directory).flag("--console", "read");
                AdminClient client = AdminClient.connect(guarded.address())) {
            guarded.start();
            TopicPartition news = new TopicPartition("news", 0);
            client.produce(news, NewRecord.of("first"));
            client.produce(news, NewRecord.of("second"));
            client.commitOffset("readers", news, 0);
            client.createTopic("old");
            client.deleteTopic("old");

            browser.visit("http://" + guarded.address() + "/topics/news")
                    .see("read-only")
                    .play("firstRecords", "second", "first")
                    .play("offers")
                    .accessible();
            for (String page :
                    List.of(
                            "/topics/news/record?partition=0&offset=1",
                            "/topics/news/partitions",
                            "/topics/news/settings",
                            "/topics?deleted=1",
                            "/groups?name=readers",
                            "/console/schemas",
                            "/console/security/acls",
                            "/console/security/quotas")) {
                browser.open(page).play("offers");
            }
        }
    }

    private Browser visit(String path) throws Exception {
        return browser.visit("http://" + broker.address() + path);
    }
}
