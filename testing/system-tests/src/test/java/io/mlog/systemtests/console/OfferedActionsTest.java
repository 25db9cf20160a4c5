package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console offers a user only the actions that the ACLs allow. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OfferedActionsTest {
    private static final String PASSWORD = "a long password";
    private static final String RECORD = "/topics/news/record?partition=0&offset=1";
    private static final String GROUP = "/groups?name=readers";
    private static final String SUBJECT = "/console/schemas?subject=news-value";

    private Browser browser;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory.resolve("data"));
        SecureFiles files = SecureFiles.secure(directory.resolve("security"), broker);
        broker.start();
        admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
        TopicPartition news = new TopicPartition("news", 0);
        admin.produce(news, NewRecord.of("first"));
        admin.produce(news, NewRecord.of("second"));
        admin.commitOffset("readers", news, 0);
        Path schema = Files.writeString(directory.resolve("news.avsc"), "\"string\"");
        files.mlog("schema", "register", "news-value", schema.toString()).ok();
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
    void aUserWhoMayOnlyLookIsOfferedNothingAndCausesNoDenial() throws Exception {
        signIn(
                "viewer",
                "READ TOPIC news",
                "DESCRIBE_CONFIGS TOPIC news",
                "DESCRIBE GROUP readers");

        for (String page :
                List.of(
                        "/",
                        "/topics/news/partitions",
                        "/topics/news/settings",
                        RECORD,
                        GROUP,
                        "/console/schemas",
                        SUBJECT)) {
            offers(page);
        }
        offers("/topics").see("news").accessible();

        assertThat(new Inspector(admin).security().get("node-1").denials())
                .filteredOn(denial -> denial.principal().equals("User:viewer"))
                .noneMatch(denial -> !denial.operation().name().startsWith("DESCRIBE"));
    }

    @Test
    void eachPermissionOnATopicOrGroupAddsItsActions() throws Exception {
        signIn(
                "owner",
                "READ TOPIC news",
                "DELETE TOPIC news",
                "CREATE TOPIC own-*",
                "READ GROUP readers");
        offers("/topics", "Create topic…");
        offers(RECORD, "Delete earlier records…");
        offers("/topics/news/settings", "Delete topic…");
        offers(GROUP, "Reset offsets…");
        offers(SUBJECT, "Delete version…");

        signIn(
                "writer",
                "READ TOPIC news",
                "WRITE TOPIC news",
                "ALTER TOPIC news",
                "ALTER_CONFIGS TOPIC news",
                "DELETE GROUP readers");
        offers(RECORD, "Produce record…", "Edit and resend…");
        offers("/topics/news/settings", "Produce record…", "Add partitions…", "Change…");
        offers(GROUP, "Delete group…");
        offers(SUBJECT, "Register new version…", "Change compatibility…");
    }

    @Test
    void thePermissionsOnTheClusterAreSeparate() throws Exception {
        signIn("tuner", "DESCRIBE CLUSTER", "ALTER_CONFIGS CLUSTER");
        offers("/console/security");
        offers("/console/security/quotas", "Add quota…");
        offers("/brokers?name=node-1", "Change…");

        signIn("keeper", "ALTER CLUSTER", "DESCRIBE_CONFIGS CLUSTER");
        offers("/console/security/acls", "Add ACL…", "Remove…");
        offers("/console/security/quotas");
        offers("/brokers?name=node-1", "Decommission…");
    }

    @Test
    void theBrokerDeniesAnActionWhosePermissionWasRemovedMeanwhile() throws Exception {
        List<Acl> granted = signIn("former", "READ TOPIC news", "WRITE TOPIC news");
        browser.open("/topics/news").press("Produce record…");

        admin.alterAcls(List.of(), List.of(granted.getLast()));

        browser.press("Produce").see("User:former is not allowed");
    }

    private Browser offers(String page, String... labels) throws Exception {
        return browser.open(page)
                .play(Stream.concat(Stream.of("offers"), Stream.of(labels)).toArray(String[]::new));
    }

    /** Each permission is {@code OPERATION TYPE NAME}, and an asterisk ends a prefix. */
    private List<Acl> signIn(String user, String... permissions) throws Exception {
        List<Acl> acls = new ArrayList<>();
        for (String permission : permissions) {
            String[] words = (permission + " " + ResourceType.CLUSTER_NAME).split(" ", -1);
            acls.add(
                    new Acl(
                            ResourceType.valueOf(words[1]),
                            words[2].replace("*", ""),
                            words[2].endsWith("*"),
                            Principals.ofUser(user),
                            Acl.ANY,
                            Operation.valueOf(words[0]),
                            true));
        }
        admin.setUser(user, PASSWORD);
        admin.alterAcls(acls, List.of());
        browser.visit("https://" + broker.address() + "/topics")
                .fill("User", user)
                .fill("Password", PASSWORD)
                .press("Log in")
                .see("Log out");
        return acls;
    }
}
