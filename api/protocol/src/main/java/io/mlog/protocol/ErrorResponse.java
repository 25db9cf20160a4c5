package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An error, which can be returned instead of any response.
 *
 * @param code the error code; a code unknown to this version is read as UNKNOWN_SERVER_ERROR
 * @param message what happened and what to do
 * @param leader the leader's address for NOT_LEADER, the coordinator's for NOT_COORDINATOR, or the
 *     controller's for NOT_CONTROLLER, if known
 * @param retriable whether the same request may succeed later
 * @param currentOffset for CONDITION_FAILED, the offset of the key's last record, or empty if the
 *     key is absent; for ID_REUSED, the offset of the record that has the ID
 * @hidden For mlog's own modules.
 */
public record ErrorResponse(
        ErrorCode code,
        String message,
        Optional<HostPort> leader,
        boolean retriable,
        OptionalLong currentOffset)
        implements RpcResponse {
    public ErrorResponse {
        Objects.requireNonNull(message);
    }

    /** Creates an error that does not refer to a stored record. */
    public ErrorResponse(
            ErrorCode code, String message, Optional<HostPort> leader, boolean retriable) {
        this(code, message, leader, retriable, OptionalLong.empty());
    }

    /** Creates an error without a leader address. The code determines whether it is retriable. */
    public static ErrorResponse of(ErrorCode code, String message) {
        return new ErrorResponse(code, message, Optional.empty(), code.retriable());
    }

    /** Creates an error with the exception's code and message. */
    public static ErrorResponse of(MlogException refusal) {
        return of(refusal.code(), refusal.reason());
    }

    /** NOT_LEADER, with the leader's address. */
    public static ErrorResponse notLeader(String message, HostPort leader) {
        return elsewhere(ErrorCode.NOT_LEADER, message, leader);
    }

    /** NOT_COORDINATOR, with the coordinator's address. */
    public static ErrorResponse notCoordinator(String message, HostPort coordinator) {
        return elsewhere(ErrorCode.NOT_COORDINATOR, message, coordinator);
    }

    /** NOT_CONTROLLER, with the controller's address. */
    public static ErrorResponse notController(String message, HostPort controller) {
        return elsewhere(ErrorCode.NOT_CONTROLLER, message, controller);
    }

    private static ErrorResponse elsewhere(ErrorCode code, String message, HostPort where) {
        return new ErrorResponse(code, message, Optional.of(where), code.retriable());
    }

    @Override
    public String type() {
        return "Error";
    }

    @Override
    public void writeFields(JsonWriter out) throws IOException {
        out.string("code", code.name());
        out.string("message", message);
        out.optional("leader", leader.map(HostPort::toString));
        out.bool("retriable", retriable);
        out.optional("currentOffset", currentOffset);
    }

    static ErrorResponse read(JsonReader in) throws IOException {
        String code = null;
        String message = "";
        Optional<HostPort> leader = Optional.empty();
        boolean retriable = false;
        OptionalLong currentOffset = OptionalLong.empty();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            switch (field) {
                case "code" -> code = in.string();
                case "message" -> message = in.string();
                case "leader" -> leader = in.optionalAddress();
                case "retriable" -> retriable = in.bool();
                case "currentOffset" -> currentOffset = in.optionalInt64();
                default -> in.skip();
            }
        }
        String name = in.required("code", code);
        Optional<ErrorCode> known = known(name);
        return new ErrorResponse(
                known.orElse(ErrorCode.UNKNOWN_SERVER_ERROR),
                known.isPresent() ? message : name + ": " + message,
                leader,
                retriable,
                currentOffset);
    }

    static Optional<ErrorCode> known(String name) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code.name().equals(name)) {
                return Optional.of(code);
            }
        }
        return Optional.empty();
    }
}
