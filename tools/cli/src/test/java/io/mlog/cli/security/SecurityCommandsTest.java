package io.mlog.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.pki.Identity;
import io.mlog.cli.InProcess;
import io.mlog.client.ClientSettings;
import io.mlog.config.BrokerConfig;
import io.mlog.config.NodeConfig;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
@Tag("long")
final class SecurityCommandsTest {
    @TempDir private Path dir;
    private String said = "";

    @Test
    void initMakesPrivateFoldersThatWorkWhereverTheyAreCopied() throws Exception {
        assertThat(run("init --hosts log1.example.org,192.0.2.7:7000 --names log.example.org"))
                .isZero();

        for (Path file : contents().keySet()) {
            assertThat(Files.getPosixFilePermissions(file))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        Path moved = Files.move(dir.resolve("log1.example.org"), dir.resolve("elsewhere"));
        BrokerConfig first = config(moved);
        BrokerConfig second = config(dir.resolve("192.0.2.7-7000"));
        String password = Files.readString(dir.resolve("clients/admin/password")).strip();
        assertThat(first.security().firstUser().orElseThrow().password().read())
                .isEqualTo(password);
        assertThat(second.security().firstUser().orElseThrow().password().read())
                .as("whichever broker is ready first accepts the password")
                .isEqualTo(password);
        assertThat(first.node().peers()).containsExactly(new HostPort("192.0.2.7", 6998));
        assertThat(List.of(first.node().bootstrap(), second.node().bootstrap()))
                .containsExactly(false, false);
        assertThat(List.of(first.node().bootstrapExpect(), second.node().bootstrapExpect()))
                .containsExactly(2, 2);
        assertThat(second.node().clusterKeys()).hasSize(1).isEqualTo(first.node().clusterKeys());
        assertThat(second.security().superUsers()).containsExactly("User:admin");
        assertThat(said).doesNotContain(password, first.node().clusterKeys().getFirst().text());
        Identity node = Identity.read(first.security().tls().orElseThrow().key().path());
        node.certificate().verify(identity("ca-key.pem").certificate().getPublicKey());
        assertThat(node.hosts())
                .contains("log1.example.org", "log.example.org", "127.0.0.1")
                .doesNotContain("192.0.2.7");
        assertThat(node.certificate().getExtendedKeyUsage())
                .containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    }

    @Test
    void addingChangesOnlyThePeersOfExistingNodes() throws Exception {
        assertThat(run("init --hosts a")).isZero();
        Map<Path, String> before = contents();

        for (String again :
                List.of("init --hosts b", "add-node --host a", "add-client --name admin")) {
            assertThat(run(again)).isEqualTo(1);
            assertThat(said).contains("already exists");
        }
        assertThat(contents()).isEqualTo(before);
        assertThat(run("add-node b")).isZero();
        assertThat(run("add-client shop")).isZero();

        Path firstConfig = dir.resolve("a/mlog.conf");
        assertThat(Files.readAllLines(firstConfig))
                .containsExactlyInAnyOrderElementsOf(
                        String.valueOf(before.remove(firstConfig))
                                .replace("peer=", "peer=b:9092")
                                .replace("bootstrap-expect=1", "bootstrap-expect=2")
                                .lines()
                                .toList());
        before.replaceAll((_, text) -> text.replace("=a:9094", "=a:9094,b:9094"));
        assertThat(contents()).containsAllEntriesOf(before);
        NodeConfig added = config(dir.resolve("b")).node();
        assertThat(added.nodeId()).isEqualTo("node-2");
        assertThat(added.peers()).containsExactly(new HostPort("a", 9092));
        assertThat(added.clusterKeys()).isEqualTo(config(dir.resolve("a")).node().clusterKeys());
        assertThat(identity("clients/shop/client.pem").certificate().getExtendedKeyUsage())
                .as("a client cannot pose as a broker")
                .containsExactly("1.3.6.1.5.5.7.3.2");
    }

    @Test
    void aNewNodeGetsTheClusterWideSettingsAndTheirFiles() throws Exception {
        assertThat(run("init --hosts a,b")).isZero();
        Path first = dir.resolve("a/mlog.conf");
        Path second = dir.resolve("b/mlog.conf");
        Files.writeString(
                first,
                Files.readString(first).replace("acls=on", "acls=trial")
                        + "retention-ms=5000\nmax-metadata-version=10\nrack=east\nmetrics-token=0123456789abcdef\n");
        Files.writeString(
                second,
                Files.readString(second)
                        + "remote-store=file:///mnt/store\nremote-secret-key-file=key\nremote-ca=ca.pem\n");
        Files.writeString(dir.resolve("b/key"), "dummy");

        assertThat(run("add-node c")).isZero();

        assertThat(Files.readAllLines(dir.resolve("c/mlog.conf")))
                .contains(
                        "retention-ms=5000",
                        "max-metadata-version=10",
                        "remote-store=file:///mnt/store",
                        "acls=trial",
                        "metrics-token=0123456789abcdef")
                .doesNotContain("rack=east", "acls=on");
        assertThat(dir.resolve("c/key")).hasContent("dummy");
        assertThat(said).contains("acls differs").doesNotContain("0123456789abcdef");
        for (String name : List.of("client.conf", "kafka.properties", "librdkafka.conf")) {
            assertThat(dir.resolve("clients/admin/" + name))
                    .content()
                    .contains("=a:9094,b:9094,c:9094\n");
        }
    }

    @Test
    void addingANodeKeepsTheMeaningOfCommentsQuotesAndKafkasNames() throws Exception {
        assertThat(run("init --hosts a")).isZero();
        Path first = dir.resolve("a/mlog.conf");
        Files.writeString(
                first,
                Files.readString(first)
                                .replaceFirst("super-users=.*", "super.users='User:till #2' # ours")
                        + "log.retention.hours=1 # short\nremote-ca='/etc/ca #2.pem' # theirs\n");
        List<Path> clients =
                List.of(
                        Files.writeString(
                                dir.resolve("clients/admin/client.conf"),
                                "addrs=\"a:1,a:2\" # both\n"),
                        Files.writeString(
                                dir.resolve("clients/admin/kafka.properties"),
                                "bootstrap.servers=a:1,\\\r\n  a:2\r\nacks=1\r\n"));

        assertThat(run("add-node b")).isZero();

        assertThat(Files.readAllLines(dir.resolve("b/mlog.conf")))
                .contains(
                        "super-users='User:till #2'",
                        "retention-ms=3600000",
                        "remote-ca=\"/etc/ca #2.pem\"");
        for (Path client : clients) {
            assertThat(ClientSettings.read(client).resolved())
                    .containsEntry("addrs", "a:1,a:2,b:9094");
        }
    }

    @Test
    void aRenewedCaKeepsItsKeyAndALostOneIsReplaced() throws Exception {
        assertThat(run("init --hosts a --days 1")).isZero();
        Identity ca = identity("ca-key.pem");
        Identity old = identity("a/node.pem");

        assertThat(run("renew --ca")).isZero();
        Identity renewed = identity("a/node.pem");
        renewed.certificate().verify(ca.certificate().getPublicKey());
        assertThat(renewed.hosts()).isEqualTo(old.hosts());
        assertThat(renewed.subject()).isEqualTo(old.subject());
        assertThat(renewed.key()).isNotEqualTo(old.key());
        assertThat(renewed.expiry()).isAfter(old.expiry().plus(Duration.ofDays(700)));
        assertThat(identity("ca-key.pem").certificate().getBasicConstraints()).isZero();

        Files.delete(dir.resolve("ca-key.pem"));
        assertThat(run("renew")).isEqualTo(1);
        assertThat(said).contains("--new-ca");
        assertThat(run("renew --new-ca")).isZero();
        identity("a/node.pem")
                .certificate()
                .verify(identity("ca-key.pem").certificate().getPublicKey());
        assertThat(dir.resolve("clients/admin/ca.pem"))
                .hasContent(identity("ca-key.pem").certificatePem());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "init --hosts ../a | ): '../a' is not a valid host",
                "init --hosts 300.1.1.1 | is not a valid host",
                "init --hosts 0.0.0.0 | clients cannot connect",
                "init --hosts a,A | would share ports",
                "init --hosts a --days 0 | use 1 to 3650",
                "init --hosts a --user mlog-node | choose another",
                "add-client --name ../x | 1 to 64 letters",
                "add-client ../x | 1 to 64 letters",
                "add-client | the client name is missing",
                "add-client a --name b | given twice",
                "add-node | specify the host once",
                "add-node a --host b | specify the host once",
                "renew | contains no broker directories"
            })
    void aMistakeIsNamedAndLeavesNothing(String words, String refusal) {
        assertThat(run(words)).isNotZero();
        assertThat(said).contains(refusal);
        assertThat(dir).isEmptyDirectory();
    }

    private Identity identity(String file) throws IOException {
        return Identity.read(dir.resolve(file));
    }

    private static BrokerConfig config(Path node) {
        return BrokerConfig.read(
                List.of("--config", node.resolve("mlog.conf").toString()), Map.of());
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> all = Files.walk(dir)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file));
            }
        }
        return contents;
    }

    private int run(String words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int exit =
                InProcess.run(
                        out,
                        out,
                        Stream.concat(
                                        Stream.of(("security " + words).split(" ")),
                                        Stream.of("--dir", dir.toString()))
                                .toArray(String[]::new));
        said = text.toString();
        return exit;
    }
}
