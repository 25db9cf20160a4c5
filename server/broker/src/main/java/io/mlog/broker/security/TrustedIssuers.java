package io.mlog.broker.security;

import io.mlog.broker.security.Exchange.Outcome;
import io.mlog.broker.security.Exchange.Vouched;
import io.mlog.broker.security.TokenVerifier.Rejection;
import io.mlog.config.TokenConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Principals;
import io.mlog.protocol.oauth.Tokens;
import io.mlog.services.cluster.FindingReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Turns a token into a user, with the keys and the names of the issuer that the token names. Any
 * thread; may read a file.
 */
final class TrustedIssuers implements AutoCloseable {
    static final String UNKNOWN_ISSUER =
            "the token's issuer does not match oauth-issuer or another trusted issuer";

    private final TokenConfig config;
    private final SharedNames sharedNames;
    private final Supplier<AccessImage> access;
    private final AtomicBoolean loggedMissingGroups = new AtomicBoolean();
    private final List<Trusted> all = new ArrayList<>();

    /** {@code issuer} is empty for Kubernetes. */
    private record Trusted(TokenVerifier verifier, Optional<TokenConfig.Issuer> issuer) {}

    /**
     * Begins to load the keys.
     *
     * <p>Throws {@link io.mlog.config.ConfigRefusedException} if a file of the settings cannot be
     * used.
     */
    TrustedIssuers(TokenConfig config, SharedNames sharedNames, Supplier<AccessImage> access) {
        this.access = access;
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
            SignedToken parsed = SignedToken.parse(token);
            String issuer = parsed.standard().getIssuer();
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

    private Vouched verify(Trusted trusted, SignedToken token, Optional<String> requested)
            throws Rejection {
        if (trusted.issuer.isEmpty()) {
            trusted.verifier.verify(
                    token, config.kubernetes().orElseThrow().audience(), "kubernetes-audience");
            return vouch(token.claims().serviceAccount(), token, requested);
        }
        TokenConfig.Issuer issuer = trusted.issuer.get();
        trusted.verifier.verify(token, issuer.audience(), "oauth-audience");
        boolean isIdToken = isIdToken(token);
        if (isIdToken && !config.acceptsIdTokens()) {
            throw new Rejection(
                    "the token is an ID token: send the access token, or set oauth-accept-id-tokens=true on the brokers");
        }
        return vouch(
                user(token, issuer, isIdToken),
                token,
                requested.map(name ->
                        name.startsWith(issuer.userPrefix()) ? name : issuer.userPrefix() + name));
    }

    /**
     * Checks the tokens that {@code oauth-issuer} has sent to the console. The user comes from the
     * access token if that is meant for mlog, and otherwise from the ID token.
     *
     * @param nonce what the ID token must contain; empty after a refresh
     */
    Outcome verifySignIn(Tokens tokens, Optional<String> nonce) {
        TokenVerifier verifier = all.getFirst().verifier;
        TokenConfig.Issuer issuer = config.issuers().getFirst();
        boolean usesAccessToken = tokens.isAccessTokenFor(issuer.name(), issuer.audience());
        try {
            if (nonce.isPresent() || !usesAccessToken) {
                verifyIdToken(tokens, nonce);
            }
            SignedToken token =
                    SignedToken.parse(
                            usesAccessToken ? tokens.access() : tokens.id().orElseThrow());
            if (usesAccessToken) {
                verifier.verify(token, issuer.audience(), "oauth-audience");
            }
            Optional<String> other = usesAccessToken ? tokens.id() : Optional.of(tokens.access());
            if (token.claims().lacksGroupsClaim(config)
                    && !token.claims().showsGroups(config)
                    && other.filter(this::showsGroups).isPresent()) {
                throw new Rejection(
                        usesAccessToken
                                ? "only the ID token has the user's groups: make the provider add the claim of oauth-groups-claim to the access token"
                                : "only the access token has the user's groups, and its issuer or audience does not match oauth-issuer or oauth-audience: correct that, or make the provider add the groups to the ID token");
            }
            return vouch(
                    user(token, issuer, !usesAccessToken || isIdToken(token)),
                    token,
                    Optional.empty());
        } catch (Rejection e) {
            return e.outcome();
        }
    }

    private void verifyIdToken(Tokens tokens, Optional<String> nonce) throws Rejection {
        SignedToken id =
                SignedToken.parse(
                        tokens.id()
                                .orElseThrow(
                                        () -> new Rejection("the provider has sent no ID token")));
        all.getFirst().verifier.verify(id, config.client().orElseThrow().id(), "oauth-client-id");
        if (nonce.isPresent() && !nonce.get().equals(id.standard().getClaim("nonce"))) {
            throw new Rejection("the ID token has the nonce of another sign-in");
        }
    }

    private boolean isIdToken(SignedToken token) {
        return token.claims()
                .isIdToken(
                        config.client()
                                .map(client -> List.of(client.id(), client.cliId()))
                                .orElse(List.of()));
    }

    /** The token need not be verified, because its groups can only cause a rejection. */
    private boolean showsGroups(String token) {
        try {
            return SignedToken.parse(token).claims().showsGroups(config);
        } catch (Rejection opaque) {
            return false;
        }
    }

    /**
     * Providers omit the groups claim of an ID token for a user without groups, but also without a
     * scope or a setting. That doubt must not lift a denial.
     */
    private UserGroups user(SignedToken token, TokenConfig.Issuer issuer, boolean isIdToken)
            throws Rejection {
        UserGroups user = token.claims().user(config, issuer);
        if (isIdToken && token.claims().lacksGroupsClaim(config)) {
            if (deniesGroups(access.get())) {
                throw new Rejection(
                        new Exchange.Failed(
                                Principals.userOf(user.principal()),
                                "the ID token lacks the claim of oauth-groups-claim, and an ACL denies access to a group: make the provider send the claim, or add the user to a group"));
            }
            if (!loggedMissingGroups.getAndSet(true)) {
                LoggerFactory.getLogger(TrustedIssuers.class)
                        .warn(
                                "an ID token lacks the claim of oauth-groups-claim, so its user has no groups: if every user has none, check oauth-scopes and the provider's settings");
            }
        }
        return user;
    }

    private static boolean deniesGroups(AccessImage image) {
        Set<String> rolesOfGroups =
                image.members().stream()
                        .filter(each -> Principals.isGroup(each.member()))
                        .map(each -> Principals.ofRole(each.role()))
                        .collect(Collectors.toSet());
        return image.acls().stream()
                .anyMatch(acl ->
                        !acl.allow()
                                && (Principals.isGroup(acl.principal())
                                        || rolesOfGroups.contains(acl.principal())));
    }

    private Vouched vouch(UserGroups user, SignedToken token, Optional<String> requested)
            throws Rejection {
        String name = Principals.userOf(user.principal());
        if (requested.isPresent() && !requested.get().equals(name)) {
            throw new Rejection(
                    new Exchange.Failed(
                            name, "the token's subject cannot authenticate as the requested user"));
        }
        long leftMs =
                token.standard().getExpirationTime().toInstant().toEpochMilli()
                        - System.currentTimeMillis();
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
