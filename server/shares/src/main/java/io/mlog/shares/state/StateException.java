package io.mlog.shares.state;

import io.mlog.model.MlogException;
import java.util.Objects;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A request about stored state has failed. */
public final class StateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Errors error;

    public StateException(Errors error, @Nullable String message) {
        super(message == null || message.isEmpty() ? error.message() : message, null, false, false);
        this.error = error;
    }

    /** The cause of a failed future, as such an exception. */
    public static StateException of(Throwable failure) {
        return switch (MlogException.causeOf(failure)) {
            case StateException known -> known;
            case MlogException known ->
                    new StateException(
                            known.code().retriable()
                                    ? Errors.COORDINATOR_NOT_AVAILABLE
                                    : Errors.forCode(known.code().kafkaCode()),
                            known.reason());
            case Throwable other ->
                    new StateException(Errors.forException(other), other.toString());
        };
    }

    public Errors error() {
        return error;
    }

    public String reason() {
        return Objects.requireNonNull(getMessage());
    }

    /** Whether the same request may succeed later. Its outcome is then unknown. */
    public boolean isRetriable() {
        return error != Errors.FENCED_LEADER_EPOCH
                && (error == Errors.UNKNOWN_SERVER_ERROR
                        || error.exception() instanceof RetriableException);
    }
}
