package io.mlog.systemtests.console;

import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Three brokers with TLS, authentication and ACLs, and a browser. The user {@value #READER} may
 * only read the topic {@code news} and the group {@code readers}.
 */
final class SecureConsole implements AutoCloseable {
    static final String READER = "alice";
    static final String READER_PASSWORD = "the password of alice";
    static final Duration LIMIT = Duration.ofSeconds(60);

    final TestCluster cluster;
    final SecureFiles files;
    final AdminClient admin;

    private final Deque<AutoCloseable> begun = new ArrayDeque<>();
    private final Browser browser;
    private final Path folder;

    SecureConsole(Path folder) throws Exception {
        this.folder = folder;
        boolean started = false;
        try {
            browser = begun(new Browser());
            cluster = begun(TestCluster.in(folder, 3));
            Logins logins = begun(Logins.securing(folder.resolve("security"), cluster));
            files = logins.files();
            cluster.start();
            logins.admit();
            admin = begun(AdminClient.connect(files.connection(SecureFiles.ADMIN).build()));
            admin.setUser(READER, READER_PASSWORD);
            admin.alterAcls(
                    List.of(
                            mayRead(ResourceType.TOPIC, "news"),
                            mayRead(ResourceType.GROUP, "readers")),
                    List.of());
            admin.createTopic("news", 3, 3, Map.of());
            admin.produce(new TopicPartition("news", 0), NewRecord.of("first"));
            admin.produce(new TopicPartition("news", 0), NewRecord.of("second"));
            admin.commitOffset("readers", new TopicPartition("news", 0), 0);
            started = true;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    private static Acl mayRead(ResourceType type, String name) {
        return new Acl(type, name, false, Principals.ofUser(READER), Acl.ANY, Operation.READ, true);
    }

    private <T extends AutoCloseable> T begun(T thing) {
        begun.push(thing);
        return thing;
    }

    Browser asAdministrator(String path) throws Exception {
        return as(SecureFiles.ADMIN, files.password(SecureFiles.ADMIN), path);
    }

    Browser asReader(String path) throws Exception {
        return as(READER, READER_PASSWORD, path);
    }

    Browser as(String user, String password, String path) throws Exception {
        return browser.visit("https://" + cluster.node(1).address() + path)
                .fill("User", user)
                .fill("Password", password)
                .press("Log in")
                .see("Log out");
    }

    KafkaProducer<byte[], byte[]> producer(Map<String, Object> configs) throws IOException {
        Map<String, Object> all = files.kafka(SecureFiles.ADMIN);
        all.putAll(configs);
        return KafkaClients.producer(cluster.addresses(), all);
    }

    /** Runs a shell script with a directory of contexts, and no other configuration. */
    Ran runWithContexts(String script) throws Exception {
        return Commands.run(
                LIMIT,
                Launch.of("sh", "-ec", "unset MLOG_CONTEXT; " + script)
                        .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                        .env("XDG_CONFIG_HOME", folder.resolve("contexts").toString()));
    }

    Child startAsAdministrator(String... words) throws IOException {
        return Child.start(
                Launch.bin("mlog", words)
                        .env(
                                "MLOG_CLIENT_CONFIG",
                                files.client(SecureFiles.ADMIN).resolve("client.conf").toString()));
    }

    /** Runs the command that the dialog or page shows, as the administrator. */
    Ran runShownCommand() throws Exception {
        Path script = folder.resolve("shown.sh");
        browser.play("saveCommand", script.toString());
        return Commands.run(
                LIMIT,
                Launch.of("sh", "-e", script.toString())
                        .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                        .env(
                                "MLOG_CLIENT_CONFIG",
                                files.client(SecureFiles.ADMIN).resolve("client.conf").toString()));
    }

    @Override
    public void close() throws IOException {
        for (AutoCloseable each : begun) {
            try {
                each.close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }
}
