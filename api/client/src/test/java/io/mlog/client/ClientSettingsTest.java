package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientSettingsTest {
    @TempDir private Path dir;

    @Test
    void flagsWinOverVariablesAndThoseOverTheFile() throws IOException {
        Files.writeString(dir.resolve("secret"), "from the file \r\n");
        Path file =
                file(
                        "# a comment;addrs = a:1,b:2;tls=true;login=alice;mechanism=plain;password-file=secret");
        ClientSettings variables =
                ClientSettings.ofEnvironment(
                        Map.of(
                                "MLOG_CLIENT_CONFIG",
                                file.toString(),
                                "MLOG_CLIENT_PASSWORD",
                                "variable",
                                "MLOG_ADDRS",
                                "c:3",
                                "MLOG_CLIENT_LOGIN",
                                ""));

        assertThat(sent(ClientSettings.read(file)).get()).isEqualTo("\0alice\0from the file ");
        assertThat(sent(variables).get()).isEqualTo("\0alice\0variable");
        assertThat(variables.builder().build().toString())
                .contains("[c:3]", "alice")
                .doesNotContain("variable");
        assertThat(variables.with(Map.of("addrs", "d:4")).builder().build().addresses())
                .containsExactly(new HostPort("d", 4));
    }

    @Test
    void aSecretIsNotTriedForAnotherUser() throws IOException {
        assertThat(
                        ClientSettings.read(file("login=alice;password=a"))
                                .with(Map.of("login", "bob"))
                                .userWithoutPassword())
                .contains("bob");
        assertThat(
                        ClientSettings.read(file("token=a"))
                                .with(Map.of("login", "bob"))
                                .userWithoutPassword())
                .contains("bob");
        assertThat(
                        ClientSettings.read(file("password=a"))
                                .with(Map.of("login", "bob"))
                                .userWithoutPassword())
                .isEmpty();
    }

    @Test
    void aTokenIsReadAgainForEachLogin() throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "first\n");
        Supplier<String> sent = sent(ClientSettings.read(file("tls=true;token-file=token")));

        Files.writeString(token, "second\n");

        assertThat(sent.get()).contains("Bearer second");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "login=a;hunter2 | line 2 of",
                "hunter2== | expected name=value",
                "password=hunter2 | without a user",
                "login=a | has no password",
                "password=hunter2;password=hunter2 | set twice",
                "password=hunter2;token=hunter2 | keep one",
                "login=a;password=hunter2;mechanism=PLAIN | in plaintext",
                "token=hunter2 | in plaintext",
                "login=a;password=hunter2;mechanism=GSSAPI | unknown SASL mechanism",
                "tls=required | expected true or false",
                "tls-ca=missing | cannot read",
                "tls-ca=client.conf | use PEM",
                "tls-key=key | set tls-certificate",
                "addrs=nowhere:x | is not HOST:PORT",
                "addrs=9094 | is not HOST:PORT",
                "addrs=a, | is not HOST:PORT",
                "addrs=\"a:1 | is not HOST:PORT",
                "addrs=SSL://a | separate settings"
            })
    void aMistakeIsNamedWithoutTheSecret(String lines, String refusal) throws IOException {
        Path file = file(lines);

        assertThatThrownBy(() -> ClientSettings.read(file).builder().build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(refusal)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void quotesAreRemovedFromValuesInAFileWithABomAndCrlf() throws IOException {
        Files.writeString(dir.resolve("my secret"), "\uFEFFhunter2\r\n");
        ClientSettings settings =
                ClientSettings.read(
                        file(
                                "\uFEFFaddrs=\"a:1, b:2\"\r;tls='true'\r;tls-ca=\"\"\r;login = \"o'neil\"\r;mechanism='PLAIN'\r;password-file=\"my secret\"\r;"));

        assertThat(settings.builder().build().addresses())
                .containsExactly(new HostPort("a", 1), new HostPort("b", 2));
        assertThat(sent(settings).get()).isEqualTo("\0o'neil\0hunter2");
    }

    @Test
    void quotesAreRemovedFromVariablesButStayInAPassword() throws IOException {
        Path file = file("tls=true;mechanism=PLAIN;login=alice;password=\"a\"");
        ClientSettings variables =
                ClientSettings.ofEnvironment(
                        Map.of(
                                "MLOG_CLIENT_CONFIG",
                                "'" + file + "'\r",
                                "MLOG_ADDRS",
                                "\"a:1\", \"b:2\"",
                                "MLOG_CLIENT_LOGIN",
                                "\"bob\"\r",
                                "MLOG_CLIENT_PASSWORD",
                                "'b' \r\n"));

        assertThat(sent(ClientSettings.read(file)).get()).isEqualTo("\0alice\0\"a\"");
        assertThat(sent(variables).get()).isEqualTo("\0bob\0'b' ");
        assertThat(variables.builder().build().addresses())
                .containsExactly(new HostPort("a", 1), new HostPort("b", 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void aFileInUtf16IsReadByItsMark(String charset) throws IOException {
        Path secret =
                Files.writeString(
                        dir.resolve("secret"), "\uFEFFhünter2\r\n", Charset.forName(charset));

        assertThat(SmallFile.secret(secret).text()).isEqualTo("hünter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"login=a;mechanism=PLAIN;password-file=secret", "token-file=secret"})
    void ignoredLinesOfASecretFileCauseAWarning(String lines) throws IOException {
        ClientSettings settings = ClientSettings.read(file("tls=true;" + lines));
        List<String> notices = new ArrayList<>();

        Path secret = Files.writeString(dir.resolve("secret"), "hunter2\r\n\r\n  \n");
        settings.builder().notices(notices::add).build();
        assertThat(notices).isEmpty();

        Files.writeString(secret, "hunter2\r\n\r\nhunter3");
        settings.builder().notices(notices::add).build();
        assertThat(notices)
                .containsExactly(
                        secret
                                + " has more than one line, but only the first is used: remove the other lines");
        assertThat(sent(settings).get()).contains("hunter2").doesNotContain("hunter3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log-1.example | log-1.example:9094",
                "10.0.0.1 | 10.0.0.1:9094",
                "a, b:2 | a:9094,b:2",
                "PLAINTEXT://a/ | a:9094",
                "[::1] | [::1]:9094",
                "[::1]:2 | [::1]:2",
                "::1 | [::1]:9094",
                "2001:db8::1 | [2001:db8::1]:9094",
                "fe80::1%eth0 | [fe80::1%eth0]:9094",
                "1:2:3:4:5:6:7:8 | [1:2:3:4:5:6:7:8]:9094",
                "::1:9095 | [::1]:9095"
            })
    void thePortDefaultsTo9094(String addresses, String expected) {
        assertThat(
                        ClientSettings.ofEnvironment(Map.of("MLOG_ADDRS", addresses))
                                .builder()
                                .build()
                                .addresses())
                .map(HostPort::toString)
                .containsExactly(expected.split(",", -1));
    }

    @Test
    void aCommentIsRemovedExceptFromASecretOrAName() throws IOException {
        Files.writeString(dir.resolve("secret #2"), "hunter2");

        assertThat(
                        ClientSettings.read(
                                        file(
                                                "addrs=a:1 #first;tls-ca= # none;login=o'neil # it's me;password=a # b"))
                                .resolved())
                .isEqualTo(Map.of("addrs", "a:1", "login", "o'neil", "password", "a # b"));
        assertThat(ClientSettings.read(file("login=till #2;password-file=secret #2")).resolved())
                .isEqualTo(Map.of("login", "till #2", "password", "hunter2"));
    }

    private Path file(String lines) throws IOException {
        return Files.writeString(dir.resolve("client.conf"), lines.replace(';', '\n'));
    }

    private static Supplier<String> sent(ClientSettings settings) {
        return ((Login.Proof.Secret) settings.builder().build().login().orElseThrow().proof())
                .message();
    }
}
