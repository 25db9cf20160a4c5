package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.pki.Identity;
import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListQuotas;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.SecureFiles;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The security and transaction pages on three secure brokers, as an administrator and as a reader.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest
final class SecurityPagesTest {
    private static final String DENIED = "User:alice is not allowed";

    private SecureConsole console;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        console = new SecureConsole(folder);
        admin = console.admin;
    }

    @Test
    void aCopiedCommandUsesTheContextAndFailsOnAnotherCluster(@TempDir Path folder)
            throws Exception {
        admin.createTopic("pasted");
        Path script = folder.resolve("command.sh");
        console.asAdministrator("/topics/pasted")
                .press("Produce record…")
                .fill("Value", "from the shell")
                .see("| mlog produce pasted --cluster-id")
                .play("saveCommand", script.toString());
        String command = Files.readString(script);
        console.runWithContexts(
                        "mlog context add secure --client-config %s; mlog context use secure"
                                .formatted(
                                        console.files
                                                .client(SecureFiles.ADMIN)
                                                .resolve("client.conf")))
                .ok();

        assertThat(
                        console.runWithContexts(
                                        command.replace(
                                                admin.describeCluster().clusterId(), "another"))
                                .err())
                .contains("nothing was done");
        console.runWithContexts(command).ok();

        assertThat(
                        admin.listOffset(
                                        new TopicPartition("pasted", 0),
                                        new ListOffsets.At.Latest())
                                .offset())
                .hasValue(1);
    }

    @AfterAll
    void stop() throws Exception {
        if (console != null) {
            console.close();
        }
    }

    @Test
    void aUserIsCreatedChangedAndDeleted() throws Exception {
        Browser browser =
                console.asAdministrator("/console/security").see("SCRAM-SHA-512").accessible();
        browser.press("Create user…")
                .fill("Name", "bob")
                .fill("Password", "one & ä")
                .fill("Repeat the password", "two")
                .press("Create")
                .see("passwords differ")
                .accessible();
        browser.see("--user bob")
                .fill("Repeat the password", "one & ä")
                .press("Create")
                .play("closed");
        console.as("bob", "one & ä", "/").see("0 topics");

        console.asAdministrator("/console/security")
                .press("Change the password of bob")
                .fill("Password", "new")
                .fill("Repeat the password", "new")
                .press("Change")
                .play("closed");
        console.as("bob", "new", "/").see("0 topics");

        console.asAdministrator("/console/security")
                .press("Delete bob")
                .accessible()
                .press("Delete")
                .play("closed")
                .miss("bob");
        assertThat(admin.listUsers()).noneMatch(user -> user.name().equals("bob"));
        // The console can send a change to any broker.
        assertThat(console.cluster.nodes().stream().map(n -> console.cluster.node(n).output()))
                .anyMatch(output -> output.contains("\"on\":\"user bob\""))
                .noneMatch(output -> output.contains("one & ä"));
    }

    @Test
    void aDenialLeadsToTheAclThatAllowsIt() throws Exception {
        console.asReader("/topics/news").play("refused", "/api/write?topic=news");

        Browser browser =
                console.asAdministrator("/console/security/denials")
                        .see("WRITE on topic news")
                        .accessible()
                        .follow("WRITE on topic news");
        browser.see("Denied: no ACL allows it").see("allow alice WRITE on topic news").accessible();
        assertThat(console.runShownCommand().out()).startsWith("Denied: no ACL allows it");
        browser.press("Add this ACL…").accessible().press("Add").see("Allowed: an ACL allows it");
        assertThat(console.runShownCommand().ok().out())
                .contains("allow User:alice from * to WRITE TOPIC news");
        console.asReader("/topics/news").press("Produce record…").press("Produce").see("offset");

        console.asAdministrator("/console/security/acls")
                .press("Remove: allow alice WRITE on topic news")
                .accessible()
                .press("Remove")
                .play("closed")
                .miss("WRITE");
    }

    @Test
    void theCheckNamesTheDecidingRule() throws Exception {
        String user = "CN=<b>x</b>'s";
        Browser browser =
                console.asAdministrator("/console/security/acls")
                        .press("Add ACL…")
                        .fill("Principal", user)
                        .fill("Name", "team.*")
                        .press("Add")
                        .see("invalid wildcard");
        browser.play("choose", "Match", "1")
                .fill("Name", "team.")
                .play("tick", "CREATE")
                .press("Add")
                .play("closed")
                .see("topics starting with team.");
        browser.press("Add ACL…")
                .play("choose", "Permission", "1")
                .fill("Principal", "*")
                .fill("Name", "team.secret")
                .fill("Client address", "10.0.0.0/8");
        console.runShownCommand().ok();
        browser.press("Close").see("10.0.0.0/8").play("noMarkupRan").accessible();

        browser.follow("Check access")
                .fill("Principal", user)
                .fill("Name", "team.secret")
                .play("choose", "Operation", "DESCRIBE")
                .press("Check")
                .see("Allowed")
                .see("READ on topics starting with team.");
        browser.play("choose", "Operation", "READ")
                .fill("Client address", "10.1.2.3")
                .press("Check")
                .see("Denied: an ACL denies it")
                .see("deny * READ on topic team.secret from 10.0.0.0/8");
        browser.press("Remove this ACL…").press("Remove").see("Allowed");
        browser.fill("Principal", SecureFiles.ADMIN)
                .play("choose", "Resource", "CLUSTER")
                .press("Check")
                .see("super user");
    }

    @Test
    void aRoleGivesItsMembersItsAclsUntilTheyAreRemoved() throws Exception {
        String group = "/eng/<b>x</b>'s";
        console.admin.createTopic("wiki");
        Browser browser =
                console.asAdministrator("/console/security/roles")
                        .see("No roles yet")
                        .press("Add member…")
                        .fill("Role", "staff")
                        .fill("Name", SecureConsole.READER)
                        .accessible()
                        .press("Add")
                        .play("closed")
                        .press("Add another member to staff, besides User:alice")
                        .play("choose", "Kind of member", "Group:")
                        .fill("Name", group);
        console.runShownCommand().ok();
        browser.press("Close").see("Group:" + group).play("noMarkupRan").accessible();
        browser.open("/console/security/acls")
                .press("Add ACL…")
                .fill("Principal", "Role:staff")
                .fill("Name", "wiki")
                .press("Add")
                .play("closed");
        console.asReader("/topics").see("wiki");

        console.asAdministrator("/console/security/roles")
                .press("Remove User:alice from staff")
                .press("Remove")
                .play("closed")
                .miss("User:alice");
        console.asReader("/topics").see("news").miss("wiki");
    }

    @Test
    void aQuotaIsAddedChangedAndRemoved() throws Exception {
        Browser browser =
                console.asAdministrator("/console/security/quotas")
                        .see("No quotas yet")
                        .press("Add quota…")
                        .fill("User", "<default>")
                        .fill("Produced bytes per second", "5000000")
                        .fill("Consumed bytes per second", "7000000")
                        .accessible()
                        .press("Add")
                        .see("5.0 MB/s")
                        .accessible();
        browser.press("Change the quota of user <default>")
                .fill("Produced bytes per second", "")
                .fill("Consumed bytes per second", "8 MB/s");
        console.runShownCommand().ok();
        browser.press("Change").play("closed").see("8.0 MB/s");
        assertThat(admin.listQuotas())
                .singleElement()
                .extracting(ListQuotas.Quota::limits)
                .isEqualTo(Map.of(QuotaKey.CONSUMER_BYTE_RATE, 8e6));
        browser.press("Remove the quota of user <default>").press("Remove").see("No quotas yet");
    }

    @Test
    void certificatesShowTheirExpiry() throws Exception {
        Instant expiry =
                Identity.read(console.files.nodePem(2)).certificate().getNotAfter().toInstant();

        console.asAdministrator("/console/security/certificates")
                .press("Use UTC")
                .see(expiry.toString().replace('T', ' ').replace("Z", ""))
                .see("node-1, node-2, node-3")
                .see(" days")
                .accessible();
    }

    @Test
    void aReaderSeesNoUserAclQuotaDenialOrCertificate() throws Exception {
        Browser browser = console.asReader("/");
        for (String tab :
                List.of(
                        "",
                        "/acls",
                        "/quotas",
                        "/denials",
                        "/certificates",
                        "/check?user=admin&name=news")) {
            browser.open("/console/security" + tab).see(DENIED).play("noTable");
        }
        browser.accessible();
    }

    @Test
    void theFindingLeadsToTheTransactionWhichOnlyAnAdministratorCanAbort() throws Exception {
        String id = "<b>pay</b> 'ments'";
        try (var producer =
                console.producer(
                        Map.of("transactional.id", id, "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("news", 1, null, "undecided".getBytes(UTF_8))).get();
            producer.send(new ProducerRecord<>("news", 2, null, "undecided".getBytes(UTF_8))).get();

            console.asReader("/topics/news")
                    .follow("View transactions")
                    .see("may be incomplete")
                    .see("news-1")
                    .miss("Hanging")
                    .miss("Abort…")
                    .miss(id)
                    .accessible();
            admin.alterAcls(
                    List.of(
                            new Acl(
                                    ResourceType.TRANSACTIONAL_ID,
                                    id,
                                    false,
                                    "User:alice",
                                    Acl.ANY,
                                    Operation.DESCRIBE,
                                    true)),
                    List.of());
            console.asReader("/console/transactions")
                    .see(id)
                    .play("offers")
                    .play("refused", "/api/abort-transaction?id=" + URLEncoder.encode(id, UTF_8));

            Browser browser =
                    console.asAdministrator("/topics/news")
                            .follow("View transactions")
                            .see(id)
                            .see("news-1, news-2")
                            .play("noMarkupRan")
                            .accessible();
            browser.follow("View all transactions")
                    .press("Abort " + id)
                    .see("in 2 partitions")
                    .see("transaction abort")
                    .accessible()
                    .press("Abort transaction")
                    .see("No open transactions");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
    }
}
