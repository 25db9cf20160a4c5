package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console under TLS, logins and ACLs. The broker tells clients an address at which nobody
 * listens, as one in a container may.
 */
@Timeout(300)
final class ConsoleLoginTest {
    private static final String PASSWORD = "the password of alice";

    @Test
    void theConsoleActsAsTheBrowsersUser(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser();
                TestBroker broker = TestBroker.in(folder.resolve("data"))) {
            SecureFiles files = SecureFiles.secure(folder.resolve("security"), broker);
            broker.start();
            fill(files);
            broker.stop();
            broker.flag("--advertise-client-addr", "127.0.0.1:" + Ports.free(1).getFirst()).start();
            String site = "https://" + broker.address();

            browser.visit(site + "/topics").see("Log in to mlog").accessible();
            logIn(browser, "alice", "a guess").see("Incorrect user name or password");
            logIn(browser, "alice", PASSWORD)
                    .see("news")
                    .miss("salaries")
                    .follow("news")
                    .see("for all to read");
            browser.play("offers").play("refused", "/api/write?topic=news");
            browser.follow("Brokers")
                    .see("not allowed to DESCRIBE")
                    .press("Log out")
                    .see("Log in to mlog");
            // A refresh during the logout makes the next login return to the list of brokers.
            logIn(browser, SecureFiles.ADMIN, files.password(SecureFiles.ADMIN))
                    .see("Log out")
                    .follow("Overview")
                    .see("salaries")
                    .see("payroll");
            browser.open("/brokers?name=node-1").see("cluster-key").miss(files.clusterKey());

            assertThat(broker.http("/status").statusCode()).isEqualTo(403);
            assertThat(broker.output()).contains("\"who\":\"User:alice\"").doesNotContain(PASSWORD);
        }
    }

    private static Browser logIn(Browser browser, String user, String password) throws Exception {
        return browser.fill("User", user).fill("Password", password).press("Log in");
    }

    private static void fill(SecureFiles files) throws Exception {
        try (AdminClient admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build())) {
            admin.produce(new TopicPartition("news", 0), NewRecord.of("for all to read"));
            admin.produce(new TopicPartition("salaries", 0), NewRecord.of("for few"));
            admin.commitOffset("payroll", new TopicPartition("salaries", 0), 0);
            admin.setUser("alice", PASSWORD);
            admin.alterAcls(
                    List.of(
                            new Acl(
                                    ResourceType.TOPIC,
                                    "news",
                                    false,
                                    "User:alice",
                                    Acl.ANY,
                                    Operation.READ,
                                    true)),
                    List.of());
        }
    }
}
