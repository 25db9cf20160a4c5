package io.mlog.cli.login;

import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets tokens with the device authorization grant (RFC 8628), for which the user confirms a code in
 * any browser. Blocks.
 */
record DeviceFlow(ProviderHttp http, Provider provider, String clientId, Pause pause) {
    private static final long DEFAULT_INTERVAL_SECONDS = 5;
    private static final long MAX_SECONDS = 1800;

    /** Waits between two requests. */
    interface Pause {
        void seconds(long seconds) throws InterruptedException;
    }

    /** {@code instruction} receives the sentence that explains the next step to the user. */
    Tokens run(String scopes, Consumer<String> instruction)
            throws IOException, InterruptedException {
        // Keycloak requires PKCE here if the client enforces it, and other providers ignore it.
        String verifier = UUID.randomUUID() + "." + UUID.randomUUID();
        Map<String, String> form = new HashMap<>(Provider.challengeOf(verifier));
        form.putAll(Map.of("client_id", clientId, "scope", scopes));
        Map<?, ?> started;
        try {
            started = http.post(provider.endpoint(Provider.DEVICE), Optional.empty(), form);
        } catch (ProviderHttp.Rejected e) {
            throw new IOException(
                    "%s: the client %s must be public and allow the device flow, and the broker's setting oauth-cli-client-id can name another"
                            .formatted(e.getMessage(), clientId),
                    e);
        }
        instruction.accept(
                "Open %s and confirm the code %s."
                        .formatted(
                                text(
                                        started,
                                        "verification_uri_complete",
                                        "verification_uri",
                                        "verification_url"),
                                text(started, "user_code")));
        Map<String, String> grant =
                Map.of(
                        "grant_type",
                        "urn:ietf:params:oauth:grant-type:device_code",
                        "client_id",
                        clientId,
                        "device_code",
                        text(started, "device_code"),
                        "code_verifier",
                        verifier);
        return poll(
                grant,
                seconds(started.get("interval"), DEFAULT_INTERVAL_SECONDS),
                seconds(started.get("expires_in"), MAX_SECONDS));
    }

    private Tokens poll(Map<String, String> grant, long firstIntervalSeconds, long lifetimeSeconds)
            throws IOException, InterruptedException {
        String url = provider.endpoint(Provider.TOKEN);
        String last = "";
        long interval = firstIntervalSeconds;
        for (long waited = interval; waited <= lifetimeSeconds; waited += interval) {
            pause.seconds(interval);
            try {
                return Tokens.request(http, url, Optional.empty(), grant);
            } catch (IOException e) {
                String error =
                        e instanceof ProviderHttp.Rejected rejection
                                        && rejection.status() < 500
                                        && rejection.status() != 429
                                ? rejection.error()
                                : "slow_down";
                if (!error.matches("authorization_pending|slow_down")) {
                    throw e;
                }
                interval += error.equals("slow_down") ? DEFAULT_INTERVAL_SECONDS : 0;
                last = error.equals("slow_down") ? " (" + e.getMessage() + ")" : "";
            }
        }
        throw new IOException("the code has expired without a confirmation" + last);
    }

    private static String text(Map<?, ?> response, String... names) throws IOException {
        for (String name : names) {
            if (response.get(name) instanceof String text && !text.isEmpty()) {
                return text;
            }
        }
        throw new IOException("the response has no " + names[0]);
    }

    private static long seconds(@Nullable Object value, long otherwise) {
        String text = String.valueOf(value);
        return text.matches("\\d{1,9}")
                ? Math.clamp(Long.parseLong(text), 1, MAX_SECONDS)
                : otherwise;
    }
}
