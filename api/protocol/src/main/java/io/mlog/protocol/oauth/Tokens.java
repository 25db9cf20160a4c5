package io.mlog.protocol.oauth;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.ClientCredentialsGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.minidev.json.JSONObject;

/**
 * The response of a token endpoint. This class verifies no token.
 *
 * @param lifetimeSeconds that of the access token
 */
public record Tokens(
        String access, Optional<String> refresh, Optional<String> id, long lifetimeSeconds) {
    private static final long ASSUMED_LIFETIME_SECONDS = 60;
    private static final int MAX_TOKEN_CHARS = 128 << 10;

    /**
     * Requests a token with the client credentials grant. Blocks.
     *
     * @param authorization the header, because Kafka's clients do not URL-encode its parts by
     *     default
     */
    public static Tokens ofClientCredentials(
            ProviderHttp http, URI url, String authorization, Map<String, String> parameters)
            throws IOException {
        // The library requires credentials for this grant, and the given header replaces them.
        var request =
                new TokenRequest.Builder(
                        url,
                        new ClientSecretBasic(new ClientID(), new Secret()),
                        new ClientCredentialsGrant());
        parameters.forEach(request::customParameter);
        HTTPRequest post = ProviderHttp.serialized(request.build());
        post.setAuthorization(authorization);
        return of(http.post(post));
    }

    static Tokens of(JSONObject response) throws IOException {
        for (String name : List.of("access_token", "refresh_token", "id_token")) {
            if (response.get(name) instanceof String token && token.length() > MAX_TOKEN_CHARS) {
                throw new IOException(
                        "the " + name + " has more than " + MAX_TOKEN_CHARS + " characters");
            }
        }
        // The library is stricter than Kafka's clients, which read neither the scope nor the type.
        response.remove("scope");
        response.put("token_type", "Bearer");
        response.values().removeIf(value -> value == null || value.equals(""));
        response.putIfAbsent("expires_in", ASSUMED_LIFETIME_SECONDS);
        try {
            OIDCTokens tokens = OIDCTokens.parse(response);
            return new Tokens(
                    tokens.getAccessToken().getValue(),
                    Optional.ofNullable(tokens.getRefreshToken()).map(RefreshToken::getValue),
                    Optional.ofNullable(tokens.getIDTokenString()),
                    Math.clamp(tokens.getAccessToken().getLifetime(), 0, Integer.MAX_VALUE));
        } catch (ParseException e) {
            throw ProviderHttp.invalid("the response of the token endpoint", e);
        }
    }

    /** Whether only the provider can read the access token. */
    public boolean isOpaque() {
        return claims(access).isEmpty();
    }

    /** Whether the access token claims to be from this issuer and for this audience. */
    public boolean isAccessTokenFor(String issuer, String audience) {
        return claims(access)
                .filter(claims ->
                        issuer.equals(claims.getIssuer())
                                && claims.getAudience().contains(audience))
                .isPresent();
    }

    /**
     * The lifetime of the ID token, which {@code expires_in} does not describe. The token's time of
     * issue limits it, in case the local clock is late.
     */
    public long idLifetimeSeconds(long nowMs) {
        return id.flatMap(Tokens::claims)
                .filter(claims -> claims.getExpirationTime() != null)
                .map(claims -> {
                    long fromMs =
                            claims.getIssueTime() == null
                                    ? nowMs
                                    : Math.max(
                                            nowMs,
                                            claims.getIssueTime().toInstant().toEpochMilli());
                    return Math.max(
                                    0,
                                    claims.getExpirationTime().toInstant().toEpochMilli() - fromMs)
                            / 1000;
                })
                .orElse(0L);
    }

    private static Optional<JWTClaimsSet> claims(String token) {
        try {
            return Optional.of(SignedJWT.parse(token).getJWTClaimsSet());
        } catch (java.text.ParseException e) {
            return Optional.empty();
        }
    }

    /** Without the tokens. */
    @Override
    public String toString() {
        return "tokens for " + lifetimeSeconds + " s";
    }
}
