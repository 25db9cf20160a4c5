package io.mlog.kafka.api;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a part of a request was not done.
 *
 * @param code Kafka's error number, not 0
 * @param message for people: the request, the actual state, and the remedy
 */
public record Refusal(short code, String message) {
    private static final Logger log = LoggerFactory.getLogger(Refusal.class);

    public Refusal(ErrorCode code, String message) {
        this(KafkaErrors.toClients(code), message);
    }

    /** The refusal of an operation, with its audit line; empty when the caller may do it. */
    public static Optional<Refusal> unlessAllowed(
            Caller caller, Operation operation, ResourceType type, String name) {
        return caller.check(operation, type, name)
                ? Optional.empty()
                : Optional.of(of(caller.refusal(operation, type, name)));
    }

    /** The same for an operation on the cluster. */
    public static Optional<Refusal> unlessAllowedOnCluster(Caller caller, Operation operation) {
        return unlessAllowed(caller, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /**
     * The refusal from a service's exception; any other exception is an internal error, which is
     * logged and answered as such.
     */
    static Refusal of(Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        if (cause instanceof MlogException refused) {
            return new Refusal(refused.code(), refused.reason());
        }
        log.error("a service failed", cause);
        return new Refusal(
                ErrorCode.UNKNOWN_SERVER_ERROR, "internal error, see the broker's log: " + cause);
    }

    /**
     * The same for a change of the metadata. A broker that stops, or has too many pending changes,
     * refuses new ones with NOT_CONTROLLER: admin clients then retry, on another broker if there is
     * one. With NOT_LEADER_OR_FOLLOWER they would give up.
     */
    static Refusal ofChange(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException refused
                        && refused.code() == ErrorCode.NOT_READY
                ? new Refusal(ErrorCode.NOT_CONTROLLER, refused.reason())
                : of(failure);
    }
}
