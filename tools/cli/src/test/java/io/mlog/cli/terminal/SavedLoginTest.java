package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.TestIssuer;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tokens of {@code mlog login} in a context. */
final class SavedLoginTest {
    private static final String ADDRESSES = "127.0.0.1:9094";

    private final TestIssuer issuer = new TestIssuer();
    private final List<String> refreshed = new CopyOnWriteArrayList<>();

    @TempDir Path home;

    SavedLoginTest() throws Exception {
        issuer.grants =
                form -> {
                    refreshed.add(form.getOrDefault("refresh_token", ""));
                    return Map.of(
                            "access_token", "renewed", "refresh_token", "next", "expires_in", 3600);
                };
    }

    @AfterEach
    void close() {
        issuer.close();
    }

    private Contexts contexts() {
        return new Contexts(Map.of("HOME", home.toString()));
    }

    /** A login whose token lasts an hour, and has this age. */
    private SavedLogin saved(Duration age) throws IOException {
        contexts().add("prod", Map.of("addrs", ADDRESSES, "login", "admin"), true);
        SavedLogin login = contexts().login("prod");
        login.save(
                new SavedLogin.Origin(
                        ADDRESSES,
                        issuer.url(),
                        Optional.empty(),
                        "cli",
                        Optional.empty(),
                        issuer.url() + "/token",
                        Optional.empty(),
                        Optional.empty()),
                new Tokens("first", Optional.of("once"), Optional.empty(), 3600),
                System.currentTimeMillis() - age.toMillis());
        return login;
    }

    @Test
    void theLoginReplacesTheContextsUserAndOnlyItsOwnerCanReadIt() throws IOException {
        saved(Duration.ZERO);

        assertThat(contexts().readWithVariables("prod").resolved())
                .containsEntry("token", "first")
                .doesNotContainKey("login");
        assertThat(contexts().readWithVariables("prod").with(Map.of("login", "bob")).resolved())
                .doesNotContainKey("token");
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(
                                        home.resolve(".config/mlog/contexts/prod.login"))))
                .isEqualTo("rw-------");
        assertThat(contexts().names()).containsExactly("prod");
        assertThat(refreshed).isEmpty();
    }

    @Test
    void concurrentCommandsUseARefreshTokenOnce() throws IOException {
        saved(Duration.ofMinutes(31));

        assertThat(
                        IntStream.range(0, 8)
                                .parallel()
                                .mapToObj(_ -> contexts().login("prod").token(ADDRESSES)))
                .containsOnly("renewed");
        assertThat(refreshed).containsExactly("once");
    }

    @Test
    void whileTheProviderIsDownATokenIsUsedUntilItExpires() throws IOException {
        issuer.down = true;

        assertThat(saved(Duration.ofMinutes(31)).token(ADDRESSES)).isEqualTo("first");
        assertThatThrownBy(() -> saved(Duration.ofMinutes(61)).token(ADDRESSES))
                .hasMessageContainingAll(
                        "has expired", "HTTP status 503", "mlog login --context prod");
    }

    @Test
    void aRenewalWithoutATokenForTheBrokersKeepsTheIdTokenAndTheNextRefreshToken()
            throws IOException {
        SavedLogin login = saved(Duration.ZERO);
        String id = issuer.sign(Map.of("aud", "cli"));
        login.save(
                new SavedLogin.Origin(
                        ADDRESSES,
                        issuer.url(),
                        Optional.of("cli"),
                        "cli",
                        Optional.empty(),
                        issuer.url() + "/token",
                        Optional.empty(),
                        Optional.empty()),
                new Tokens(
                        issuer.sign(Map.of("aud", "other")),
                        Optional.of("once"),
                        Optional.of(id),
                        60),
                System.currentTimeMillis() - Duration.ofHours(2).toMillis());

        assertThat(List.of(login.token(ADDRESSES), login.token(ADDRESSES))).containsOnly(id);
        assertThat(refreshed).containsExactly("once", "next");
    }

    @Test
    void theTokenGoesToNoOtherCluster() throws IOException {
        SavedLogin login = saved(Duration.ZERO);

        assertThatThrownBy(() -> login.token("other.invalid:9094"))
                .hasMessageContaining("it is for the addresses " + ADDRESSES);
        contexts().add("prod", Map.of("addrs", ADDRESSES), true);
        assertThat(login.exists()).isFalse();
        saved(Duration.ZERO);
        contexts().delete("prod");
        assertThat(home.resolve(".config/mlog/contexts")).isEmptyDirectory();
    }

    @Test
    void aCorruptFileIsNamedAndCanBeLoggedOutOf() throws IOException {
        SavedLogin login = saved(Duration.ZERO);
        Files.writeString(home.resolve(".config/mlog/contexts/prod.login"), "token=secret");

        assertThatThrownBy(() -> login.token(ADDRESSES))
                .hasMessageContaining("prod.login is corrupt");
        assertThat(login.revokeAndDelete()).isPresent();
        assertThat(login.exists()).isFalse();
    }
}
