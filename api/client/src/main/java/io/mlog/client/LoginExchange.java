package io.mlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.ForwardGroups;
import io.mlog.protocol.RpcResponse;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** One login on a connection, the first or a later one. Owned by the event loop. */
final class LoginExchange {
    /** Of a login's lifetime, the part after which it is repeated. */
    private static final double USED_PART = 0.8;

    private final RpcConnection connection;
    private final Login login;
    private final Duration stepTimeout;
    private final LongSupplier clock;
    private long lastStepNanos;

    LoginExchange(RpcConnection connection, Login login, Duration stepTimeout, LongSupplier clock) {
        this.connection = connection;
        this.login = login;
        this.stepTimeout = stepTimeout;
        this.clock = clock;
    }

    /**
     * Fails with {@link MlogException} when it is refused, else with {@link
     * AttemptFailedException}.
     */
    CompletableFuture<Boolean> run() {
        return CompletableFuture.completedFuture(login.proof())
                .thenCompose(this::prove)
                .thenCompose(this::forwardGroups)
                .thenApply(this::finish)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(explained(MlogException.causeOf(failure))));
    }

    private CompletableFuture<Authenticate.Response> prove(Login.Proof proof) {
        if (proof instanceof Login.Proof.Secret secret) {
            CompletableFuture<String> message =
                    secret.blocks()
                            ? connection.awaitSecret(secret.message())
                            : CompletableFuture.completedFuture(secret.message().get());
            // RFC 7628, section 3.2.3: the rejection of a token comes after this reply.
            return message.thenCompose(text -> step(text.getBytes(UTF_8)))
                    .thenCompose(answer ->
                            answer.complete()
                                    ? CompletableFuture.completedFuture(answer)
                                    : step(new byte[] {1}));
        }
        return ((Login.Proof.Scram) proof)
                .exchanges()
                .get()
                .run(this::step, step -> step.token().toByteArray());
    }

    private CompletableFuture<Authenticate.Response> step(byte[] token) {
        lastStepNanos = clock.getAsLong();
        return connection
                .callFirst(login.request(token), stepTimeout.toMillis())
                .thenApply(LoginExchange::accepted);
    }

    private static Authenticate.Response accepted(RpcResponse reply) {
        if (reply instanceof Authenticate.Response response) {
            return response;
        }
        if (!(reply instanceof ErrorResponse error)) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "the broker sent an unexpected type of response");
        }
        throw error.retriable()
                ? new AttemptFailedException(error.message(), false)
                : new MlogException(error.code(), error.message());
    }

    /** Without its groups, the user would not be subject to their denials. */
    private CompletableFuture<Authenticate.Response> forwardGroups(Authenticate.Response last) {
        if (login.groups().isEmpty()) {
            return CompletableFuture.completedFuture(last);
        }
        return connection
                .callFirst(new ForwardGroups.Request(login.groups()), stepTimeout.toMillis())
                .thenApply(reply -> {
                    if (!(reply instanceof ErrorResponse error)) {
                        return last;
                    }
                    if (error.retriable()) {
                        throw new AttemptFailedException(error.message(), false);
                    }
                    throw new MlogException(
                            ErrorCode.CLUSTER_AUTHORIZATION_FAILED, error.message());
                });
    }

    private boolean finish(Authenticate.Response last) {
        if (!last.complete()) {
            throw new MlogException(
                    ErrorCode.SASL_AUTHENTICATION_FAILED,
                    "the broker requested more authentication steps than the SASL mechanism defines");
        }
        long usedNanos = (long) (TimeUnit.MILLISECONDS.toNanos(last.lifetimeMs()) * USED_PART);
        connection.loggedIn(
                last.lifetimeMs() == 0
                        ? OptionalLong.empty()
                        : OptionalLong.of(lastStepNanos + usedNanos));
        return true;
    }

    /** What is neither an attempt's failure nor a refusal comes from the supplier of the secret. */
    private Throwable explained(Throwable failure) {
        ErrorCode code =
                failure instanceof MlogException refusal
                        ? refusal.code()
                        : ErrorCode.SASL_AUTHENTICATION_FAILED;
        return failure instanceof AttemptFailedException || code == ErrorCode.TLS_FAILED
                ? failure
                : new MlogException(
                        code,
                        "%s at %s failed: %s%s"
                                .formatted(
                                        login,
                                        connection.address(),
                                        failure.getMessage(),
                                        code == ErrorCode.SASL_AUTHENTICATION_FAILED
                                                ? login.failureHint()
                                                : ""));
    }
}
