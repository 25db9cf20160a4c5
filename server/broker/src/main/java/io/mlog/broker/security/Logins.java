package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.Credential;
import io.mlog.core.access.GuessingPace;
import io.mlog.core.access.UserGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.NodeLogin;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the steps of all logins of a broker: those that compute or block away from the event loops,
 * and each verdict at the {@link GuessingPace}, which its monitor guards. Any thread.
 */
final class Logins implements AutoCloseable {
    /**
     * A step takes one place for each {@link ConnectionLogin#MAX_BYTES} of its token. One host may
     * take a quarter of the places.
     */
    private static final int MAX_WAITING = 1000;

    static final int MAX_WAITING_OF_HOST = MAX_WAITING / 4;

    /** The same for a correct and a wrong password, so that it does not help a guess. */
    private static final Exchange.Undecided TOO_MANY_FAILED =
            new Exchange.Undecided("too many attempts have failed");

    private final SecurityConfig config;
    private final Passwords passwords;
    private final Optional<BearerExchange> bearer;
    private final Optional<Kerberos> kerberos;
    private final RememberedPasswords remembered;
    private final AuditLog audit;
    private final LongSupplier nowMs;
    private final GuessingPace pace = new GuessingPace();
    private final List<Check> checks = new ArrayList<>();
    private final Map<String, Integer> waitingByHost = new ConcurrentHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ExecutorService forPasswords;

    /** Its own, so that guessed passwords hold up no token. */
    private final ExecutorService forTokens;

    /** A password sent over HTTP, with the stored credentials of that moment. */
    private record Attempt(
            String user, String host, String password, Map<ScramMechanism, Credential> stored) {
        boolean competesWith(Attempt other) {
            return user.equals(other.user) && host.equals(other.host) && !equals(other);
        }

        @Override
        public String toString() {
            return user + " from " + host;
        }
    }

    /** An attempt whose outcome has not reached the pace yet. */
    private record Check(Attempt attempt, CompletableFuture<Exchange.Outcome> outcome) {}

    Logins(
            SecurityConfig config,
            Passwords passwords,
            Optional<TrustedIssuers> issuers,
            Optional<Kerberos> kerberos,
            AuditLog audit,
            LongSupplier nowMs,
            Workers workers) {
        this.forPasswords = workers.bounded("mlog-passwords", 1, MAX_WAITING, OnFailure.LOG);
        this.forTokens = workers.bounded("mlog-tokens", 1, MAX_WAITING, OnFailure.LOG);
        this.config = config;
        this.passwords = passwords;
        this.audit = audit;
        this.nowMs = nowMs;
        this.remembered = new RememberedPasswords(nowMs);
        this.bearer = issuers.map(trusted -> new BearerExchange(trusted));
        this.kerberos = kerberos;
    }

    /** Fresh exchanges for the mechanisms that the peer may use, by their names. */
    Map<String, Exchange> offeredTo(Peer peer, Admission admission) {
        Map<String, Exchange> offered = new LinkedHashMap<>();
        if (admission.login() == Demand.OFF || admission.lacksTls() || !passwords.hasClusterKey()) {
            return offered;
        }
        for (ScramMechanism each : ScramMechanism.values()) {
            offered.put(each.saslName(), new ScramExchange(each, passwords));
        }
        kerberos.ifPresent(acceptor -> offered.put(Kerberos.NAME, acceptor.exchange()));
        if (peer.tls() || config.plainWithoutTls()) {
            offered.put(PlainExchange.NAME, new PlainExchange(passwords));
            bearer.ifPresent(exchange -> offered.put(BearerExchange.NAME, exchange));
        }
        return offered;
    }

    CompletableFuture<Exchange.Outcome> step(Exchange exchange, byte[] token, String host) {
        Supplier<Exchange.Outcome> step = () -> exchange.step(token);
        if (exchange instanceof ScramExchange) {
            return paced(step.get(), host);
        }
        return aside(
                        () ->
                                exchange instanceof BearerExchange tokens
                                        ? tokens.stepWithKeys(token, forTokens)
                                        : CompletableFuture.supplyAsync(
                                                step,
                                                exchange instanceof PlainExchange
                                                        ? forPasswords
                                                        : forTokens),
                        1 + token.length / ConnectionLogin.MAX_BYTES,
                        host)
                .thenCompose(outcome -> paced(outcome, host));
    }

    CompletableFuture<Boolean> verifyPassword(String user, String password, String host) {
        if (config.clientPort().login() == Demand.OFF
                || user.length() + password.length() > ConnectionLogin.MAX_BYTES / 2) {
            return CompletableFuture.completedFuture(false);
        }
        Check check = begin(new Attempt(user, host, password, passwords.stored(user)));
        return check.outcome()
                .thenApply(outcome -> paced(outcome, host))
                .whenComplete((_, _) -> end(check))
                .thenCompose(verdict -> verdict)
                .thenApply(Logins::isProven);
    }

    private synchronized Check begin(Attempt attempt) {
        if (mayShareResult(attempt)) {
            if (remembered.contains(attempt.user(), attempt.password(), attempt.stored())) {
                return new Check(
                        attempt,
                        CompletableFuture.completedFuture(new Exchange.Proven(attempt.user(), "")));
            }
            for (Check running : checks) {
                if (running.attempt().equals(attempt)) {
                    return running;
                }
            }
        }
        checks.add(
                new Check(
                        attempt,
                        aside(
                                () ->
                                        CompletableFuture.supplyAsync(
                                                () -> checkAndRemember(attempt), forPasswords),
                                1,
                                attempt.host())));
        return checks.getLast();
    }

    /**
     * Whether the result of an earlier check may be used. That is quicker than a check, so it would
     * reveal the correct password among guesses that are rejected, queued or delayed.
     */
    private boolean mayShareResult(Attempt attempt) {
        return waitingByHost.getOrDefault(attempt.host(), 0) < MAX_WAITING_OF_HOST
                && waiting.get() < MAX_WAITING
                && attempt(attempt.user(), attempt.host(), true).waitMs() == 0
                && checks.stream().noneMatch(other -> other.attempt().competesWith(attempt));
    }

    private synchronized void end(Check check) {
        checks.remove(check);
    }

    private Exchange.Outcome checkAndRemember(Attempt attempt) {
        Exchange.Outcome outcome =
                new PlainExchange(passwords).check(attempt.user(), attempt.password());
        if (outcome instanceof Exchange.Proven) {
            // If the password has changed since the attempt began, the entry matches nothing.
            remembered.add(attempt.user(), attempt.password(), attempt.stored());
        }
        return outcome;
    }

    CompletableFuture<Optional<TokenUser>> verifyToken(String token, String host) {
        if (bearer.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return step(bearer.get(), BearerExchange.messageWith(token).getBytes(UTF_8), host)
                .thenApply(outcome ->
                        switch (outcome) {
                            case Exchange.Vouched(UserGroups user, long lifetimeMs) ->
                                    Optional.of(new TokenUser(user, lifetimeMs));
                            case Exchange.Undecided undecided -> throw undecided.retriableError();
                            case Exchange.Failed failed ->
                                    throw new MlogException(
                                            ErrorCode.SASL_AUTHENTICATION_FAILED, failed.why());
                            case Exchange.Proven _, Exchange.Challenge _, Exchange.Ticketed _ ->
                                    Optional.empty();
                        });
    }

    private static boolean isProven(Exchange.Outcome outcome) {
        if (outcome instanceof Exchange.Undecided undecided) {
            throw undecided.retriableError();
        }
        return outcome instanceof Exchange.Proven;
    }

    private CompletableFuture<Exchange.Outcome> aside(
            Supplier<CompletableFuture<Exchange.Outcome>> step, int places, String host) {
        CompletableFuture<Exchange.Outcome> busy =
                CompletableFuture.completedFuture(
                        new Exchange.Undecided("too many authentication attempts are pending"));
        int ofHost = waitingByHost.merge(host, places, Integer::sum);
        int ofAll = waiting.addAndGet(places);
        CompletableFuture<Exchange.Outcome> checked;
        try {
            checked = ofHost > MAX_WAITING_OF_HOST || ofAll > MAX_WAITING ? busy : step.get();
        } catch (RejectedExecutionException closed) {
            checked = busy;
        }
        return checked.whenComplete((_, _) -> {
            waiting.addAndGet(-places);
            waitingByHost.computeIfPresent(
                    host, (_, count) -> count == places ? null : count - places);
        });
    }

    private CompletableFuture<Exchange.Outcome> paced(Exchange.Outcome outcome, String host) {
        return switch (outcome) {
            case Exchange.Challenge _, Exchange.Vouched _, Exchange.Ticketed _ -> after(0, outcome);
            // A cluster key cannot be guessed, and trying must not lock the brokers out.
            case Exchange.Proven proven when proven.user().equals(NodeLogin.USER) ->
                    after(0, proven);
            case Exchange.Proven proven -> {
                GuessingPace.Verdict verdict = attempt(proven.user(), host, true);
                if (!verdict.judged()) {
                    record(new Exchange.Failed(proven.user(), TOO_MANY_FAILED.why()), host);
                }
                yield after(verdict.waitMs(), verdict.judged() ? proven : TOO_MANY_FAILED);
            }
            case Exchange.Failed failed -> {
                record(failed, host);
                GuessingPace.Verdict verdict = attempt(failed.user(), host, false);
                yield after(verdict.waitMs(), verdict.judged() ? failed : TOO_MANY_FAILED);
            }
            case Exchange.Undecided undecided -> {
                record(new Exchange.Failed("", undecided.why()), host);
                yield after(GuessingPace.TURN_MS, undecided);
            }
        };
    }

    private void record(Exchange.Failed failed, String host) {
        audit.refused(
                failed.user().isEmpty() ? Principals.ANONYMOUS : Principals.ofUser(failed.user()),
                host,
                "login",
                failed.why());
    }

    private synchronized GuessingPace.Verdict attempt(String user, String host, boolean right) {
        return pace.attempt(
                user.substring(0, Math.min(user.length(), AccessEdit.NAME_LENGTH)),
                host,
                right,
                nowMs.getAsLong());
    }

    private static CompletableFuture<Exchange.Outcome> after(
            long waitMs, Exchange.Outcome outcome) {
        return waitMs == 0
                ? CompletableFuture.completedFuture(outcome)
                : new CompletableFuture<Exchange.Outcome>()
                        .completeOnTimeout(outcome, waitMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        forPasswords.shutdownNow();
        forTokens.shutdownNow();
    }
}
