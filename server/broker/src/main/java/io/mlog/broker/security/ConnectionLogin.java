package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.config.SecurityConfig.Demand;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.UserGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.protocol.NodeLogin;
import io.mlog.services.security.Caller;
import io.mlog.services.security.Login;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who one connection is. Its event loop owns it, except while a step is being checked: then nothing
 * is read, and whichever thread ends the step writes the result.
 *
 * <pre>
 * RESTING  --begin--> CHOSEN --step--> CHECKING --challenge--> CHOSEN
 *                                               --success----> RESTING
 *                                               --failure----> FAILED, and the connection ends
 * </pre>
 */
public final class ConnectionLogin implements Login {
    /** Longest request before a login, and longest token. */
    public static final int MAX_BYTES = 16 << 10;

    /**
     * The same where OAUTHBEARER or GSSAPI is offered: a token or ticket with many groups is large.
     */
    static final int MAX_BYTES_WITH_TOKENS = 128 << 10;

    private static final long FOREVER = Long.MAX_VALUE;
    private static final String ONLY_TLS =
            "this broker accepts only TLS connections (tls=required)";

    private final Security security;
    private final Logins logins;
    private final Peer peer;
    private final Admission admission;
    private final int maxRequestBytes;
    private final LongSupplier nowMs;
    private volatile Identity identity;
    private volatile State state = Without.RESTING;

    /** The counted groups of the identity; null without groups. Guarded by this. */
    private LoginMemory.@Nullable Held held;

    private boolean closed; // guarded by this

    private enum Proof {
        NONE,
        CERTIFICATE,
        PASSWORD,
        TOKEN,
        TICKET,
        CLUSTER_KEY
    }

    private record Identity(
            Caller caller, Proof proof, String user, BooleanSupplier userExists, long untilMs) {}

    private sealed interface State {}

    /** The states in which no token is expected. */
    private enum Without implements State {
        RESTING,
        CHECKING,
        FAILED
    }

    private record Chosen(Exchange exchange, Optional<Caller> onBehalfOf) implements State {}

    ConnectionLogin(Security security, Logins logins, Peer peer, LongSupplier nowMs) {
        this.security = security;
        this.logins = logins;
        this.peer = peer;
        this.nowMs = nowMs;
        this.admission = security.admission(peer);
        this.maxRequestBytes =
                (security.config().oauth().isPresent() || security.config().kerberos().isPresent())
                                && mechanisms().stream()
                                        .anyMatch(
                                                List.of(BearerExchange.NAME, Kerberos.NAME)
                                                        ::contains)
                        ? MAX_BYTES_WITH_TOKENS
                        : MAX_BYTES;
        String principal = admission.user().map(Principals::ofUser).orElse(Principals.ANONYMOUS);
        this.identity =
                new Identity(
                        security.caller(UserGroups.of(principal), peer.host()),
                        admission.user().isPresent() ? Proof.CERTIFICATE : Proof.NONE,
                        Principals.userOf(principal),
                        () -> true,
                        FOREVER);
    }

    /** Whether the connection has never been let in: it gets little memory and time. */
    public boolean isStranger() {
        return identity.proof() == Proof.NONE
                && (admission.login() == Demand.REQUIRED || admission.lacksTls());
    }

    /** The size limit for the requests of a stranger. */
    public int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Whether the next request may be read. */
    public boolean takesMore() {
        State now = state;
        return now != Without.CHECKING && now != Without.FAILED;
    }

    /** Whether the connection is to end once it has its answers. */
    public boolean hasFailed() {
        return state == Without.FAILED;
    }

    @Override
    public Caller caller() {
        return identity.caller();
    }

    @Override
    public Optional<String> refusal(String request) {
        String why = whyNot(identity);
        if (why != null) {
            security.audit().refused(caller().principal(), peer.host(), request, why);
        }
        return Optional.ofNullable(why);
    }

    private @Nullable String whyNot(Identity now) {
        if (isStranger() && admission.certificateProblem().isPresent()) {
            return admission.certificateProblem().get();
        }
        if (isStranger()) {
            return admission.lacksTls()
                    ? ONLY_TLS
                    : "authentication is required (login=required); the supported mechanisms are "
                            + mechanisms();
        }
        if (hasExpired(now)) {
            return "the session has expired: authenticate again";
        }
        return now.userExists().getAsBoolean() ? null : "the user has been deleted";
    }

    private boolean hasExpired(Identity now) {
        return now.untilMs() != FOREVER && nowMs.getAsLong() >= now.untilMs();
    }

    @Override
    public AccessImage access() {
        return security.access();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An image that has not changed is the same object.
    public boolean needsRecheck(AccessImage checked, Caller checkedFor) {
        return security.access() != checked
                || identity.caller() != checkedFor
                || hasExpired(identity);
    }

    @Override
    public List<String> mechanisms() {
        return List.copyOf(logins.offeredTo(peer, admission).keySet());
    }

    @Override
    public boolean isUnderWay() {
        return state instanceof Chosen;
    }

    @Override
    public void begin(String mechanism) {
        requireLogins();
        if (state != Without.RESTING) {
            throw new MlogException(
                    ErrorCode.ILLEGAL_SASL_STATE, "authentication is already in progress");
        }
        Exchange exchange = logins.offeredTo(peer, admission).get(mechanism);
        if (exchange == null) {
            String why =
                    admission.lacksTls()
                            ? ONLY_TLS
                            : "the SASL mechanism is not one of "
                                    + mechanisms()
                                    + (peer.tls() || security.config().plainWithoutTls()
                                            ? ""
                                            : "; PLAIN and OAUTHBEARER need TLS");
            security.audit().refused(caller().principal(), peer.host(), "login", why);
            throw new MlogException(ErrorCode.UNSUPPORTED_SASL_MECHANISM, why);
        }
        state = new Chosen(exchange, Optional.empty());
    }

    @Override
    public void onBehalfOf(String principal, String host) {
        if (!Principals.isWellFormed(principal)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the principal '%s' is not of the form User:NAME".formatted(principal));
        }
        state =
                new Chosen(
                        chosen().exchange(),
                        Optional.of(security.caller(UserGroups.of(principal), host)));
    }

    @Override
    public void forwardGroups(List<String> groups) {
        Identity now = identity;
        if (now.proof() != Proof.CLUSTER_KEY || now.caller().principal().equals(Principals.NODE)) {
            throw new MlogException(
                    ErrorCode.ILLEGAL_SASL_STATE,
                    "only a broker that has authenticated on behalf of a user can forward groups");
        }
        Caller caller =
                security.caller(
                        hold(UserGroups.of(now.caller().principal(), groups)), now.caller().host());
        identity = new Identity(caller, now.proof(), now.user(), now.userExists(), now.untilMs());
    }

    /** Counts the memory of these groups instead of the previous ones. */
    private synchronized UserGroups hold(UserGroups user) {
        LoginMemory.Held next =
                closed || user.groups().isEmpty()
                        ? null
                        : security.loginMemory().hold(user, 0, held);
        if (next == null && held != null) {
            security.loginMemory().release(held);
        }
        held = next;
        return next == null ? user : next.user();
    }

    /** Releases the memory of the groups. Call it when the connection has closed. */
    public synchronized void close() {
        closed = true;
        hold(UserGroups.of(Principals.ANONYMOUS));
    }

    @Override
    public CompletableFuture<Step> step(byte[] token) {
        Chosen chosen = chosen();
        if (token.length > maxRequestBytes) {
            throw refused(
                    "the token has %d bytes, and the limit is %d"
                            .formatted(token.length, maxRequestBytes));
        }
        state = Without.CHECKING;
        return logins.step(chosen.exchange(), token, peer.host())
                .thenApply(outcome -> stepped(chosen, outcome))
                .whenComplete((step, failure) -> {
                    if (failure != null) {
                        state = Without.FAILED;
                    }
                });
    }

    private Chosen chosen() {
        requireLogins();
        if (state instanceof Chosen chosen) {
            return chosen;
        }
        throw new MlogException(
                ErrorCode.ILLEGAL_SASL_STATE, "unexpected SASL token: select a mechanism first");
    }

    private void requireLogins() {
        if (admission.login() == Demand.OFF) {
            throw new MlogException(
                    ErrorCode.ILLEGAL_SASL_STATE,
                    "SASL is not enabled on this port: connect with security.protocol="
                            + (peer.tls() ? "SSL" : "PLAINTEXT"));
        }
    }

    private Step stepped(Chosen chosen, Exchange.Outcome outcome) {
        return switch (outcome) {
            case Exchange.Challenge(ByteBuffer token) -> {
                state = chosen;
                yield new Step(token, false, 0);
            }
            case Exchange.Proven(String user, String token) ->
                    user.equals(NodeLogin.USER)
                            ? enter(
                                    chosen,
                                    named(user),
                                    Proof.CLUSTER_KEY,
                                    UTF_8.encode(token),
                                    FOREVER)
                            : enter(
                                    chosen,
                                    named(user),
                                    Proof.PASSWORD,
                                    UTF_8.encode(token),
                                    lifetimeMs());
            case Exchange.Vouched(UserGroups user, long leftMs) ->
                    enter(
                            chosen,
                            user,
                            Proof.TOKEN,
                            ByteBuffer.allocate(0),
                            Math.min(Math.min(leftMs, Integer.MAX_VALUE), lifetimeMs()));
            case Exchange.Ticketed(String user) ->
                    enter(chosen, named(user), Proof.TICKET, null, lifetimeMs());

            case Exchange.Undecided undecided -> throw undecided.retriableError();
            case Exchange.Failed failed ->
                    throw new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, failed.why());
        };
    }

    private static UserGroups named(String user) {
        return UserGroups.of(Principals.ofUser(user));
    }

    private long lifetimeMs() {
        long set = security.config().loginLifetimeMs();
        return set == 0 ? FOREVER : set;
    }

    private Step enter(
            Chosen chosen,
            UserGroups entering,
            Proof proof,
            @Nullable ByteBuffer token,
            long lifetimeMs) {
        String user = Principals.userOf(entering.principal());
        if (chosen.onBehalfOf().isPresent() && proof != Proof.CLUSTER_KEY) {
            throw refused("only a broker can act on behalf of other users, not " + user);
        }
        if (admission.onlyBrokers() && proof != Proof.CLUSTER_KEY) {
            throw refused(admission.certificateProblem().orElseThrow());
        }
        Identity before = identity;
        if (before.proof() != Proof.NONE
                && before.proof() != Proof.CERTIFICATE
                && !before.user().equals(user)) {
            throw refused(
                    "the user of a connection cannot change: open another connection for " + user);
        }
        UserGroups counted = hold(entering);
        Caller caller = chosen.onBehalfOf().orElseGet(() -> security.caller(counted, peer.host()));

        security.spelling().authenticated(user);
        boolean ends = lifetimeMs != FOREVER;
        identity =
                new Identity(
                        caller,
                        proof,
                        user,
                        proof == Proof.PASSWORD ? security.existenceOf(user) : () -> true,
                        ends ? nowMs.getAsLong() + lifetimeMs : FOREVER);
        state = Without.RESTING;
        return new Step(token, true, ends ? lifetimeMs : 0);
    }

    private MlogException refused(String why) {
        state = Without.FAILED;
        security.audit().refused(caller().principal(), peer.host(), "login", why);
        return new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, why);
    }
}
