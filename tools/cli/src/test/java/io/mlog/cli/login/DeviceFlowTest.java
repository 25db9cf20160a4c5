package io.mlog.cli.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cli.terminal.SavedLogin;
import io.mlog.fixtures.TestIssuer;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The polling of the device flow, without real pauses. */
final class DeviceFlowTest {
    private final List<Long> pauses = new ArrayList<>();
    private final List<String> said = new ArrayList<>();

    private Tokens run(String... errors) throws Exception {
        Deque<String> left = new ArrayDeque<>(List.of(errors));
        Map<String, String> first = new ConcurrentHashMap<>();
        try (TestIssuer issuer = new TestIssuer()) {
            issuer.grants =
                    form -> {
                        if (!form.containsKey("grant_type")) {
                            first.putAll(form);
                            return Map.of(
                                    "device_code",
                                    "d",
                                    "user_code",
                                    "ABCD",
                                    "verification_uri",
                                    "https://login.invalid",
                                    "interval",
                                    2,
                                    "expires_in",
                                    30);
                        }
                        boolean bound =
                                first.entrySet()
                                        .containsAll(
                                                TestIssuer.challengeOf(
                                                                form.getOrDefault(
                                                                        "code_verifier", ""))
                                                        .entrySet());
                        return left.isEmpty() && bound
                                ? Map.of("access_token", "token")
                                : Map.of(
                                        "status",
                                        "outage".equals(left.peek()) ? 503 : 400,
                                        "error",
                                        String.valueOf(left.poll()));
                    };
            ProviderHttp http = SavedLogin.http(Optional.empty());
            var signIn =
                    new DescribeSignIn.Response(
                            issuer.url(),
                            "cli",
                            "openid",
                            Optional.empty(),
                            Map.of(),
                            Optional.empty());
            return new DeviceFlow(http, Provider.discover(http, issuer.url()), signIn, pauses::add)
                    .run(said::add);
        }
    }

    @Test
    void theIntervalGrowsWhenTheProviderRequestsItOrFails() throws Exception {
        assertThat(run("authorization_pending", "slow_down", "outage").access()).isEqualTo("token");
        assertThat(pauses).containsExactly(2L, 2L, 7L, 12L);
        assertThat(said).containsExactly("Open https://login.invalid and confirm the code ABCD.");
    }

    @Test
    void aDenialEndsTheFlow() {
        assertThatThrownBy(() -> run("access_denied")).hasMessageContaining("access_denied");
    }

    @Test
    void thePollingEndsWithTheCode() {
        assertThatThrownBy(() ->
                        run(
                                Collections.nCopies(99, "authorization_pending")
                                        .toArray(String[]::new)))
                .hasMessageContaining("has expired");
        assertThat(pauses).hasSize(15);
    }
}
