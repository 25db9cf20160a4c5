package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.Login;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.protocol.ListQuotas;
import io.mlog.protocol.ListUsers;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every client in every way on a secure broker, and Kafka's tools for users, ACLs and quotas. */
@Timeout(300)
class SecureClientsTest {
    private static final List<Traveller> CLIENTS =
            List.of(
                    new Traveller(Client.JAVA.title(), SecureTrip::java),
                    new Traveller(Client.KCAT.title(), SecureTrip::kcat),
                    new Traveller(Client.KAFKAJS.title(), SecureTrip::kafkajs),
                    new Traveller(Client.KAFKA_PYTHON.title(), SecureTrip::kafkaPython),
                    new Traveller("Java, mlog-client", SecureTrip::mlog));

    @TempDir static Path folder;
    private static TestBroker broker;
    private static SecureFiles files;
    private static AdminClient admin;
    private static ToolProcess tools;

    private interface Run {
        String on(SecureTrip trip) throws Exception;
    }

    private record Traveller(String title, Run run) {}

    @BeforeAll
    static void start() throws Exception {
        tools = new ToolProcess(Files.createDirectory(folder.resolve("tools")));
        broker = TestBroker.in(folder.resolve("data")).flag("--login", "optional");
        files = SecureFiles.secure(folder.resolve("secure"), broker);
        files.security("add-client", "--name", "shop").ok();
        files.security("add-client", "--name", "alice", "--with-password").ok();
        broker.start();
        admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
        admin.setUser("alice", files.password("alice"));
    }

    @AfterAll
    static void end() {
        tools.close();
        broker.close();
        admin.close();
    }

    @TestFactory
    Stream<DynamicTest> everyClientWritesAndReadsInEveryWay() {
        return CLIENTS.stream()
                .flatMap(client ->
                        Stream.of(SecureWay.values())
                                .map(way ->
                                        DynamicTest.dynamicTest(
                                                client.title + ": " + way.title,
                                                () -> travel(client, way))));
    }

    /** Only the way's principal may use the topic, so a success tells who the client was. */
    private static void travel(Traveller client, SecureWay way) throws Exception {
        String topic = way + "-" + CLIENTS.indexOf(client);
        admin.createTopic(topic);
        admin.alterAcls(
                List.of(
                        allow(way.user, Operation.WRITE, ResourceType.TOPIC, topic),
                        allow(way.user, Operation.READ, ResourceType.TOPIC, topic),
                        allow(way.user, Operation.READ, ResourceType.GROUP, topic)),
                List.of());

        assertThat(client.run.on(new SecureTrip(files, broker.address(), way, topic)))
                .isEqualTo(SecureTrip.VALUE);
    }

    static List<String> clientTitles() {
        return CLIENTS.stream().map(Traveller::title).toList();
    }

    @Test
    void kafkaAclsAddsListsAndRemoves() throws Exception {
        Acl read = allow("bob", Operation.READ, ResourceType.GROUP, "billing");

        tool(
                KafkaTool.ACLS,
                "--add --allow-principal User:bob --consumer --topic orders --group billing");
        tool(
                KafkaTool.ACLS,
                "--add --deny-principal User:bob --operation Write --topic ord --resource-pattern-type prefixed");
        assertThat(admin.listAcls().acls()).contains(read);
        assertThat(tool(KafkaTool.ACLS, "--list --topic orders --resource-pattern-type match"))
                .contains(
                        "operation=READ, permissionType=ALLOW",
                        "operation=WRITE, permissionType=DENY")
                .doesNotContain("billing");

        tool(KafkaTool.ACLS, "--remove --force --group billing");
        assertThat(admin.listAcls().acls())
                .doesNotContain(read)
                .contains(allow("bob", Operation.READ, ResourceType.TOPIC, "orders"));
    }

    @Test
    void kafkaConfigsSetsDescribesAndDeletesCredentialsAndQuotas() throws Exception {
        String carol = "--entity-type users --entity-name carol ";

        tool(
                KafkaTool.CONFIGS,
                carol + "--alter --add-config SCRAM-SHA-256=[iterations=8192,password=grüße]");
        tool(
                KafkaTool.CONFIGS,
                carol + "--alter --add-config producer_byte_rate=1024,request_percentage=50");
        tool(
                KafkaTool.CONFIGS,
                "--entity-type users --entity-default --alter --add-config consumer_byte_rate=9000000");
        assertThat(tool(KafkaTool.CONFIGS, carol + "--describe"))
                .contains(
                        "SCRAM-SHA-256=iterations=8192",
                        "producer_byte_rate=1024",
                        "request_percentage=50");
        try (AdminClient hers =
                AdminClient.connect(
                        files.connection("alice").login(Login.scram("carol", "grüße")).build())) {
            assertThat(hers.listTopics()).isEmpty();
        }

        tool(KafkaTool.CONFIGS, carol + "--alter --delete-config SCRAM-SHA-256");
        tool(
                KafkaTool.CONFIGS,
                carol + "--alter --delete-config producer_byte_rate,request_percentage");
        assertThat(admin.listUsers())
                .extracting(ListUsers.User::name)
                .containsExactly("admin", "alice");
        assertThat(admin.listQuotas())
                .containsExactly(
                        new ListQuotas.Quota(
                                new QuotaEntity(Optional.of(QuotaEntity.DEFAULT), Optional.empty()),
                                Map.of(QuotaKey.CONSUMER_BYTE_RATE, 9e6)));
    }

    private static Acl allow(String user, Operation operation, ResourceType type, String name) {
        return new Acl(type, name, false, "User:" + user, Acl.ANY, operation, true);
    }

    private static String tool(KafkaTool tool, String words) throws Exception {
        Stream<String> login =
                Stream.of(
                        "--bootstrap-server",
                        broker.address(),
                        "--command-config",
                        files.client(SecureFiles.ADMIN).resolve("kafka.properties").toString());
        return tools.run(
                        tool.mainClass(),
                        "",
                        Stream.concat(login, Stream.of(words.split(" "))).toArray(String[]::new))
                .ok()
                .out();
    }
}
