package io.mlog.broker.security;

import io.mlog.broker.security.Exchange.Outcome;
import io.mlog.broker.security.Exchange.Vouched;
import io.mlog.broker.security.TokenVerifier.Rejection;
import io.mlog.config.TokenConfig;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Principals;
import io.mlog.protocol.oauth.Tokens;
import io.mlog.services.cluster.FindingReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.JwtContext;

/**
 * Turns a token into a user, with the keys and the names of the issuer that the token names. Any
 * thread; may read a file.
 */
final class TrustedIssuers implements AutoCloseable {
    static final String UNKNOWN_ISSUER =
            "the token's issuer does not match oauth-issuer or another trusted issuer";

    private final TokenConfig config;
    private final SharedNames sharedNames;
    private final List<Trusted> all = new ArrayList<>();

    /** {@code issuer} is empty for Kubernetes. */
    private record Trusted(TokenVerifier verifier, Optional<TokenConfig.Issuer> issuer) {}

    /**
     * Begins to load the keys.
     *
     * <p>Throws {@link io.mlog.config.ConfigRefusedException} if a file of the settings cannot be
     * used.
     */
    TrustedIssuers(TokenConfig config, SharedNames sharedNames) {
        this.config = config;
        this.sharedNames = sharedNames;
        try {
            config.issuers()
                    .forEach(issuer ->
                            all.add(
                                    new Trusted(
                                            new TokenVerifier(issuer, config.ca()),
                                            Optional.of(issuer))));
            config.kubernetes()
                    .ifPresent(
                            api -> all.add(new Trusted(new TokenVerifier(api), Optional.empty())));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Checks an access token.
     *
     * @param requested the user that the client claims to be, without the issuer's prefix or with
     *     it
     */
    Outcome verify(String token, Optional<String> requested) {
        try {
            JwtContext parsed = TokenVerifier.parse(token);
            Object issuer = parsed.getJwtClaims().getClaimValue("iss");
            // An oauth-issuer can be the issuer of Kubernetes, with another audience.
            Rejection first = null;
            for (Trusted trusted : all) {
                if (trusted.verifier.issuer().filter(name -> name.equals(issuer)).isPresent()) {
                    try {
                        return verify(trusted, parsed, requested);
                    } catch (Rejection e) {
                        first = first == null ? e : first;
                    }
                }
            }
            throw first != null ? first : unknownIssuer();
        } catch (Rejection e) {
            return e.outcome();
        }
    }

    private Rejection unknownIssuer() {
        boolean mayBeKubernetes =
                all.stream()
                        .map(Trusted::verifier)
                        .anyMatch(verifier ->
                                verifier.issuer().isEmpty()
                                        && !verifier.remoteKeys().orElseThrow().areCurrent());
        return mayBeKubernetes ? TokenVerifier.noKeys() : new Rejection(UNKNOWN_ISSUER);
    }

    private Vouched verify(Trusted trusted, JwtContext token, Optional<String> requested)
            throws Rejection {
        if (trusted.issuer.isEmpty()) {
            trusted.verifier.verify(
                    token, config.kubernetes().orElseThrow().audience(), "kubernetes-audience");
            return vouch(claims(token).serviceAccount(), token, requested);
        }
        TokenConfig.Issuer issuer = trusted.issuer.get();
        trusted.verifier.verify(token, issuer.audience(), "oauth-audience");
        if (!config.acceptsIdTokens()
                && claims(token)
                        .isIdToken(
                                config.client()
                                        .map(client -> List.of(client.id(), client.cliId()))
                                        .orElse(List.of()))) {
            throw new Rejection(
                    "the token is an ID token: send the access token, or set oauth-accept-id-tokens=true on the brokers");
        }
        return vouch(
                claims(token).user(config, issuer),
                token,
                requested.map(name ->
                        name.startsWith(issuer.userPrefix()) ? name : issuer.userPrefix() + name));
    }

    /**
     * Checks the tokens that {@code oauth-issuer} has sent to the console. The user comes from the
     * access token, as for other clients, unless the broker cannot read that token.
     *
     * @param nonce what the ID token must contain; empty after a refresh
     */
    Outcome verifySignIn(Tokens tokens, Optional<String> nonce) {
        Trusted trusted = all.getFirst();
        try {
            if (nonce.isEmpty() && !tokens.isOpaque()) {
                return verify(trusted, TokenVerifier.parse(tokens.access()), Optional.empty());
            }
            JwtContext id =
                    TokenVerifier.parse(
                            tokens.id()
                                    .orElseThrow(() ->
                                            new Rejection("the provider has sent no ID token")));
            trusted.verifier.verify(id, config.client().orElseThrow().id(), "oauth-client-id");
            if (nonce.isPresent()
                    && !nonce.get().equals(id.getJwtClaims().getClaimValue("nonce"))) {
                throw new Rejection("the ID token has the nonce of another sign-in");
            }
            return tokens.isOpaque()
                    ? vouch(
                            claims(id).user(config, trusted.issuer.orElseThrow()),
                            id,
                            Optional.empty())
                    : verify(trusted, TokenVerifier.parse(tokens.access()), Optional.empty());
        } catch (Rejection e) {
            return e.outcome();
        }
    }

    private static TokenClaims claims(JwtContext token) {
        Object type = token.getJoseObjects().getFirst().getHeaders().getObjectHeaderValue("typ");
        return new TokenClaims(token.getJwtClaims().getClaimsMap(), Objects.toString(type, ""));
    }

    private Vouched vouch(UserGroups user, JwtContext token, Optional<String> requested)
            throws Rejection {
        String name = Principals.userOf(user.principal());
        if (requested.isPresent() && !requested.get().equals(name)) {
            throw new Rejection(
                    new Exchange.Failed(
                            name, "the token's subject cannot authenticate as the requested user"));
        }
        long leftMs;
        try {
            leftMs =
                    token.getJwtClaims().getExpirationTime().getValueInMillis()
                            - System.currentTimeMillis();
        } catch (MalformedClaimException e) {
            throw new Rejection("the token's exp is malformed");
        }
        if (leftMs <= 0) {
            leftMs += TimeUnit.SECONDS.toMillis(TokenVerifier.CLOCK_SKEW_SECONDS);
        }
        if (leftMs <= 0) {
            throw new Rejection(new Exchange.Failed(name, "the token has expired"));
        }
        Optional<Exchange.Failed> taken = sharedNames.check(name, "oauth-user-prefix");
        if (taken.isPresent()) {
            throw new Rejection(taken.get());
        }
        return new Vouched(user, leftMs);
    }

    /** Completes when the present loads of keys have ended; never fails. */
    CompletableFuture<?> keysLoaded() {
        return CompletableFuture.allOf(
                all.stream()
                        .flatMap(trusted -> trusted.verifier.remoteKeys().stream())
                        .map(IssuerKeys::loaded)
                        .toArray(CompletableFuture<?>[]::new));
    }

    /** The keys of {@code oauth-issuer}, if they come with its endpoints. */
    Optional<IssuerKeys> discovery() {
        return all.getFirst()
                .verifier
                .remoteKeys()
                .filter(_ -> config.issuers().getFirst().keys().isEmpty());
    }

    void report(FindingReport report) {
        all.forEach(trusted -> trusted.verifier.report(report));
    }

    @Override
    public void close() {
        all.forEach(trusted -> trusted.verifier.close());
    }
}
