package io.mlog.broker.security;

import io.mlog.config.Secret;
import io.mlog.config.TokenConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.protocol.oauth.OAuthClient;
import io.mlog.protocol.oauth.OAuthClient.Attempt;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.text.Redaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The console as a client of an OpenID Connect provider: the authorization code flow with PKCE, and
 * refresh tokens. Any thread; never blocks. Its futures fail with {@link MlogException}:
 * SASL_AUTHENTICATION_FAILED if the provider or the broker rejects the user, and otherwise
 * REQUEST_TIMED_OUT.
 */
public final class SingleSignOn implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_WAITING_CODES = 50;
    private static final int MAX_CODES_OF_HOST = 8;
    private static final int MAX_WAITING_REFRESHES = 1000;

    /**
     * A failed request to the token endpoint is reported for this long, unless another succeeds.
     */
    private static final long REPORTED_MS = 300_000;

    private final TokenConfig.Client client;
    private final String issuer;
    private final String audience;
    private final TrustedIssuers issuers;
    private final IssuerKeys discovery;
    private final boolean ownsDiscovery;
    private final ProviderHttp http;
    private final LoginMemory memory;
    private final LongSupplier nowMs;
    private final ExecutorService forCodes;

    /** Its own, so that strangers who send codes end no session. */
    private final ExecutorService forRefreshes;

    /** The codes in exchange, by client address. Anybody can send a code. */
    private final Map<String, Integer> codesOfHosts = new ConcurrentHashMap<>();

    private volatile @Nullable Outage outage;

    private record Outage(String problem, long atMs) {}

    private interface TokenRequest {
        Tokens send(OAuthClient client) throws IOException;
    }

    /** A verified response of the token endpoint. */
    record Grant(Exchange.Vouched vouched, Optional<String> refreshToken) {}

    SingleSignOn(
            TokenConfig config,
            TrustedIssuers issuers,
            LoginMemory memory,
            LongSupplier nowMs,
            Workers workers) {
        this.client = config.client().orElseThrow();
        this.issuer = config.issuers().getFirst().name();
        this.audience = config.issuers().getFirst().audience();
        this.issuers = issuers;
        this.ownsDiscovery = issuers.discovery().isEmpty();
        this.discovery =
                issuers.discovery().orElseGet(() -> IssuerKeys.discovered(issuer, config.ca()));
        this.http = IssuerKeys.http(config.ca());
        this.memory = memory;
        this.nowMs = nowMs;
        this.forCodes = workers.bounded("mlog-sign-in-", THREADS, MAX_WAITING_CODES, OnFailure.LOG);
        this.forRefreshes =
                workers.bounded("mlog-refresh-", THREADS, MAX_WAITING_REFRESHES, OnFailure.LOG);
        if (!config.acceptsIdTokens() && List.of(client.id(), client.cliId()).contains(audience)) {
            LoggerFactory.getLogger(SingleSignOn.class)
                    .warn(
                            "oauth-audience equals the client ID, so only their claims separate ID tokens from access tokens: use another audience if the provider allows it");
        }
    }

    /** The provider's page at which the browser signs in. */
    public CompletableFuture<String> authorizationUrl(Attempt attempt) {
        CompletableFuture<?> discovered =
                discovery.provider().isPresent() || discovery.areCurrent()
                        ? CompletableFuture.completedFuture(true)
                        : discovery.loaded();
        return discovered.thenApply(_ -> {
            try {
                return oauthClient()
                        .authorizationUrl(attempt, client.scopes(), client.parameters());
            } catch (IOException e) {
                throw unavailable(e);
            }
        });
    }

    /**
     * Exchanges the code that the browser has brought.
     *
     * @param namedIssuer the parameter {@code iss} of RFC 9207
     */
    public CompletableFuture<ProviderSession> finish(
            Attempt attempt, String code, Optional<String> namedIssuer, String host) {
        if (!namedIssuer.orElse(issuer).equals(issuer)) {
            return CompletableFuture.failedFuture(
                    rejected("the response is from another issuer than oauth-issuer"));
        }
        CompletableFuture<Grant> exchange =
                codesOfHosts.merge(host, 1, Integer::sum) > MAX_CODES_OF_HOST
                        ? CompletableFuture.failedFuture(busy())
                        : request(
                                forCodes,
                                oauth -> oauth.exchange(attempt, code),
                                Optional.of(attempt.nonce()));
        return exchange.whenComplete((_, _) ->
                        codesOfHosts.computeIfPresent(
                                host, (_, count) -> count == 1 ? null : count - 1))
                .thenApply(grant -> new ProviderSession(grant, this::refresh, memory, nowMs));
    }

    private CompletableFuture<Grant> refresh(String token) {
        return request(forRefreshes, oauth -> oauth.refresh(token), Optional.empty());
    }

    private CompletableFuture<Grant> request(
            Executor threads, TokenRequest grant, Optional<String> nonce) {
        try {
            return CompletableFuture.supplyAsync(() -> verified(tokensFor(grant), nonce), threads);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(busy());
        }
    }

    private Tokens tokensFor(TokenRequest grant) {
        try {
            Tokens tokens = grant.send(oauthClient());
            outage = null;
            return tokens;
        } catch (IOException e) {
            if (e instanceof ProviderHttp.Rejected rejection
                    && rejection.status() < 500
                    && rejection.status() != 429
                    && !List.of("", "temporarily_unavailable").contains(rejection.error())) {
                throw rejected(
                        "the identity provider rejects the request (%s)".formatted(e.getMessage()));
            }
            outage = new Outage(ProviderHttp.shown(e.getMessage()), nowMs.getAsLong());
            throw unavailable(e);
        }
    }

    private Grant verified(Tokens tokens, Optional<String> nonce) {
        if (nonce.isEmpty()
                && !tokens.isAccessTokenFor(issuer, audience)
                && tokens.id().isEmpty()) {
            // OpenID Connect allows this, and the session lasts until its ID token expires.
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "the refresh has returned no ID token");
        }
        Exchange.Outcome outcome = issuers.verifySignIn(tokens, nonce);
        if (outcome instanceof Exchange.Undecided) {
            issuers.keysLoaded().join();
            outcome = issuers.verifySignIn(tokens, nonce);
        }
        if (outcome instanceof Exchange.Vouched vouched) {
            return new Grant(vouched, tokens.refresh());
        }
        throw outcome instanceof Exchange.Failed failed
                ? rejected(failed.why())
                : ((Exchange.Undecided) outcome).retriableError();
    }

    private OAuthClient oauthClient() throws IOException {
        Provider provider =
                discovery
                        .provider()
                        .orElseThrow(() ->
                                new IOException(
                                        "its discovery document is not loaded; mlog why has the cause"));
        return new OAuthClient(
                http,
                provider,
                client.id(),
                client.secret().map(Secret::text),
                provider.takesBasic());
    }

    private static MlogException busy() {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "too many sign-ins are waiting for the identity provider");
    }

    private static MlogException rejected(String why) {
        return new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, why);
    }

    private static MlogException unavailable(IOException cause) {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "the identity provider is unavailable (%s)"
                        .formatted(ProviderHttp.shown(cause.getMessage())));
    }

    void report(FindingReport report) {
        Outage last = outage;
        if (!(ownsDiscovery && discovery.report(report))
                && last != null
                && nowMs.getAsLong() - last.atMs < REPORTED_MS) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.PROVIDER_UNREACHABLE,
                    "The token endpoint of the identity provider at %s cannot be used (%s), so the console's single sign-on fails. Passwords still work. Check the provider."
                            .formatted(Redaction.ofUrl(issuer), last.problem));
        }
    }

    @Override
    public void close() {
        forCodes.shutdownNow();
        forRefreshes.shutdownNow();
        discovery.close();
    }
}
