package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Comments after values, and Kafka's names. */
final class ConfigFileTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "retention-ms=1000 # a second | retention-ms | 1000",
                "node-id = n7\t#it's ours | node-id | n7",
                "node-id= # the default | node-id | node-1",
                "peer=a:1 # first~peer='b:2' # second, last | peer | a:1,b:2",
                "data-dir=/srv/mlog # the volume | data-dir | /srv/mlog",
                "data-dir=\"/srv/disk #2\" # the volume | data-dir | /srv/disk #2",
                "tls-ca=ca#1.pem # ours | tls-ca | ca#1.pem",
                "bootstrap-user=admin:pw # note: first | bootstrap-user | admin:pw",
                "super-users=\"User:till #2\" | super-users | User:till #2",
                "super-users=\"User:admin\" # the operator | super-users | User:admin",
                "super.users=User:a;\\~  User:b # both | super-users | User:a;User:b",
                "log.retention.hours=168 # a week | retention-ms | 604800000",
                "log.retention.hours=-1 | retention-ms | -1",
                "log.retention.hours=1~log.retention.minutes=2 | retention-ms | 120000",
                "log.retention.ms=-1~log.retention.hours=1 | retention-ms | -1",
                "num.partitions=3 # see C:\\docs\\~acls=on | acls | on",
                "num.partitions = 3 | default-partitions | 3"
            })
    void aLineHasItsApparentValue(String lines, String setting, String value) {
        SettingValues values = read(lines);

        assertThat(values.textOf(Settings.named(setting).orElseThrow())).contains(value);
        assertThat(values.ignored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data-dir=/srv/mlog #volume",
                "remote-store=file:///srv/store #2",
                "oauth-audience=mlog # ours",
                "oauth-issuer=https://issuer.invalid # ours",
                "oauth-keys=https://issuer.invalid/keys # ours",
                "oauth-principal-claim=email # not sub",
                "principal-mapping-rules=RULE:^CN=till #(.*)$/$1/"
            })
    void aTextThatMayBeACommentOrAPartOfTheValueIsRejected(String line) {
        assertThatThrownBy(() -> read(line))
                .hasMessageContainingAll("line 1", line.split("=")[0], "own line", "in quotes");
    }

    @Test
    void aDataDirectoryWithTheCommentInItsNameIsNotPassedOver() throws IOException {
        Path old = Files.createDirectory(dir.resolve("data # the volume"));

        assertThatThrownBy(() -> read("data-dir=" + old))
                .hasMessageContaining("a part of data-dir");
    }

    @Test
    void nothingIsRemovedFromASecret() {
        SettingValues values = read("tls-key-password=hunter2 # hunter3");

        assertThat(values.find(SecuritySettings.TLS_KEY_PASSWORD))
                .contains(new Secret("hunter2 # hunter3"));
        assertThat(values.warnings())
                .singleElement()
                .asString()
                .contains("comment")
                .doesNotContain("hunter");
        assertThatThrownBy(() -> read("cluster-key=" + "hunter2".repeat(4) + " # new"))
                .hasMessageContaining("a comment after a secret is part of it")
                .hasMessageNotContaining("hunter");
    }

    @Test
    void kafkasNamesAreAlsoFlags() {
        assertThat(read("retention-ms=1", "--log.retention.hours", "2").of(Settings.RETENTION_MS))
                .isEqualTo(7_200_000);
        assertThat(read("", "--log.retention.hours=7d").of(Settings.RETENTION_MS))
                .isEqualTo(604_800_000);
        assertThatThrownBy(() -> read("", "--log.retention.hours=7M"))
                .hasMessageContaining("'7M' (from the flag --log.retention.hours)");
        assertThatThrownBy(() -> read("", "--log.dirs=/a,/b"))
                .hasMessageContaining("write --data-dir=DIR");
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention-ms=-1", "log.retention.hours=2"})
    void contradictingLinesAreRejected(String other) {
        assertThatThrownBy(() -> read("log.retention.hours=1~" + other))
                .hasMessageContainingAll("given twice", "line 1", "line 2");
    }

    @Test
    void allOtherKafkaConfigsAreRejectedAtOnceWithTheirReplacements() {
        assertThatThrownBy(() ->
                        read(
                                "broker.id=3~num.io.threads=8~ssl.client.auth=requested~ssl.key.password=hunter2~listener.name.a.plain.sasl.jaas.config=M required \\~ user_a=hunter2;~authorizer.class.name=A"))
                .hasMessageContainingAll(
                        "write node-id=node-3",
                        "num.io.threads in line 2",
                        "write tls-client-certificates=optional",
                        "rename it to tls-key-password",
                        "rename it to jaas-users",
                        "line 7",
                        "write acls=on")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void oauthKeysAreBesideTheFileUnlessTheWorkingDirectoryHasThem() {
        assertThat(oauthKeys("keys.json")).isEqualTo(dir.resolve("keys.json").toString());
        assertThat(oauthKeys("pom.xml")).isEqualTo("pom.xml");
    }

    private String oauthKeys(String path) {
        SettingValues values =
                read(
                        "login=required~oauth-issuer=i~oauth-audience=a~oauth-keys=" + path,
                        "--cluster-key",
                        "k".repeat(22));
        return SecurityConfig.from(values, List.of())
                .oauth()
                .orElseThrow()
                .issuers()
                .getFirst()
                .keys()
                .orElseThrow();
    }

    private SettingValues read(String lines, String... flags) {
        return SettingValues.resolve(
                FlagWords.parse(List.of(flags)),
                Map.of(),
                ConfigFile.parse(dir.resolve("mlog.conf").toString(), List.of(lines.split("~"))));
    }
}
