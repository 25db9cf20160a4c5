package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ContextsTest {
    @TempDir Path home;
    private Path clientFile;

    @BeforeEach
    void selectProduction() throws IOException {
        clientFile =
                Files.writeString(
                        home.resolve("client #1.conf"),
                        "addrs=127.0.0.1:1\nlogin=admin\npassword=secret\n");
        contexts().add("prod", Map.of("client-config", clientFile.toString()), false);
        contexts().select("prod");
    }

    @Test
    void variablesOverrideTheSelection() {
        assertThat(contexts().current()).contains("prod");
        assertThat(contexts("MLOG_CONTEXT", "test").current()).contains("test");
        assertThat(contexts("MLOG_CONTEXT", "none").current()).isEmpty();
        assertThat(contexts("MLOG_ADDRS", "127.0.0.1:2").current()).isEmpty();
        assertThat(contexts("MLOG_CLIENT_CONFIG", "other.conf").current()).isEmpty();
        assertThatThrownBy(contexts("MLOG_CONTEXT", "prod", "MLOG_ADDRS", "127.0.0.1:2")::current)
                .hasMessageContaining("both name a cluster");
    }

    @Test
    void theVariablesOfAnotherClusterAreNotMixedIn() {
        assertThat(
                        contexts("MLOG_ADDRS", "127.0.0.1:2", "MLOG_CLIENT_PASSWORD", "other")
                                .readWithVariables("prod")
                                .resolved())
                .containsEntry("addrs", "127.0.0.1:1")
                .containsEntry("password", "secret");
        assertThat(contexts("MLOG_CLIENT_PASSWORD", "new").readWithVariables("prod").resolved())
                .containsEntry("password", "new");
    }

    @Test
    void aBrokenContextIsAnErrorAndNotTheDefaultAddress() throws IOException {
        Files.writeString(clientFile, "login=admin\npassword=secret\n");
        assertThatThrownBy(() -> contexts().read("prod")).hasMessageContaining("needs an address");
        Files.delete(clientFile);
        assertThatThrownBy(() -> contexts().read("prod")).hasMessageContaining("cannot be used");
        Files.delete(stored("prod.properties"));
        assertThat(contexts().current()).contains("prod");
        assertThatThrownBy(() -> contexts().read("prod")).hasMessageContaining("does not exist");
        Files.writeString(stored("selected"), "");
        assertThatThrownBy(contexts()::current).hasMessageContaining("mlog context use");
    }

    @Test
    void anotherLetterCaseNeitherReplacesNorDeletesAContext() throws IOException {
        Map<String, String> flags = Map.of("addrs", "127.0.0.1:2");

        assertThatThrownBy(() -> contexts().add("PROD", flags, true))
                .hasMessageContaining("'prod'");
        assertThatThrownBy(() -> contexts().delete("PROD")).hasMessageContaining("'prod'");
        assertThatThrownBy(() -> contexts().select("PROD")).hasMessageContaining("'prod'");
    }

    @Test
    void aContextIsNotReplacedOrDeselectedByAccident() throws IOException {
        assertThatThrownBy(() -> contexts().add("prod", Map.of("addrs", "localhost"), false))
                .hasMessageContaining("--replace");
        assertThatThrownBy(() -> contexts().select("typo")).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> contexts().delete("prod")).hasMessageContaining("is selected");

        contexts().select("none");
        contexts().delete("prod");
        assertThat(contexts().names()).isEmpty();
        assertThat(clientFile).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "none", "../prod", "-x", "a b"})
    void anUnusableNameIsRejected(String name) {
        assertThatThrownBy(() -> contexts().add(name, Map.of("addrs", "localhost"), true))
                .hasMessageContaining("not a valid context name");
    }

    private Path stored(String file) {
        return home.resolve(".config/mlog/contexts").resolve(file);
    }

    private Contexts contexts(String... variables) {
        Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
        for (int i = 0; i < variables.length; i += 2) {
            environment.put(variables[i], variables[i + 1]);
        }
        return new Contexts(environment);
    }
}
