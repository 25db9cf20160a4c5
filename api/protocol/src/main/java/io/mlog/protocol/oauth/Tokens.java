package io.mlog.protocol.oauth;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The response of a token endpoint. */
public record Tokens(
        String access, Optional<String> refresh, Optional<String> id, long lifetimeSeconds) {
    private static final long ASSUMED_LIFETIME_SECONDS = 60;
    private static final int MAX_TOKEN_CHARS = 128 << 10;

    /** Sends a grant to a token endpoint. Blocks. */
    public static Tokens request(
            ProviderHttp http,
            String url,
            Optional<String> authorization,
            Map<String, String> grant)
            throws IOException {
        Map<?, ?> response = http.post(url, authorization, grant);
        String seconds = String.valueOf(response.get("expires_in"));
        return new Tokens(
                token(response, "access_token")
                        .orElseThrow(() -> new IOException("the response has no access_token")),
                token(response, "refresh_token"),
                token(response, "id_token"),
                seconds.matches("\\d{1,18}")
                        ? Math.min(Long.parseLong(seconds), Integer.MAX_VALUE)
                        : ASSUMED_LIFETIME_SECONDS);
    }

    private static Optional<String> token(Map<?, ?> response, String name) throws IOException {
        if (!(response.get(name) instanceof String token) || token.isEmpty()) {
            return Optional.empty();
        }
        if (token.length() > MAX_TOKEN_CHARS) {
            throw new IOException(
                    "the " + name + " has more than " + MAX_TOKEN_CHARS + " characters");
        }
        return Optional.of(token);
    }

    /**
     * Whether only the provider can read the access token, because it is not a signed JSON Web
     * Token.
     */
    public boolean isOpaque() {
        return !access.matches("ey[\\w-]++\\.[\\w-]++\\.[\\w-]++");
    }

    /** Without the tokens. */
    @Override
    public String toString() {
        return "tokens for " + lifetimeSeconds + " s";
    }
}
