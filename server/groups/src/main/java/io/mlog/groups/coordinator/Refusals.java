package io.mlog.groups.coordinator;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Converts Kafka's errors about groups to our refusals. */
final class Refusals {
    private static final Map<Short, ErrorCode> CODES = new HashMap<>();

    static {
        for (ErrorCode code : ErrorCode.values()) {
            CODES.putIfAbsent(code.kafkaCode(), code);
        }
    }

    private Refusals() {}

    /** The refusal of a request about a whole group. */
    static MlogException of(Errors error, String group) {
        return of(error, group, "the request");
    }

    /**
     * The refusal of a request about a group.
     *
     * @param what was refused, with its values
     */
    static MlogException of(Errors error, String group, String what) {
        return of(error, group, what, null);
    }

    /**
     * The same.
     *
     * @param why the coordinator's own message, if there is one
     */
    static MlogException of(Errors error, String group, String what, @Nullable String why) {
        String sentence =
                switch (error) {
                    case NOT_COORDINATOR -> "another broker coordinates group '" + group + "'";
                    case COORDINATOR_LOAD_IN_PROGRESS ->
                            "the coordinator of group '" + group + "' is still loading; try again";
                    case COORDINATOR_NOT_AVAILABLE ->
                            "the coordinator of group '" + group + "' is not available; try again";
                    case GROUP_ID_NOT_FOUND ->
                            why != null && why.contains(" is not a ")
                                    ? "group '" + group + "' has another type: " + why
                                    : "group '" + group + "' does not exist";
                    case NON_EMPTY_GROUP ->
                            "group '" + group + "' has active members; stop its consumers first";
                    case UNKNOWN_MEMBER_ID -> "group '" + group + "' has no such member: " + what;
                    case ILLEGAL_GENERATION ->
                            "the generation is not the current generation of group '"
                                    + group
                                    + "': "
                                    + what;
                    case FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH ->
                            "the member epoch is not current in group '" + group + "': " + what;
                    case REBALANCE_IN_PROGRESS -> "group '" + group + "' is rebalancing: " + what;
                    default ->
                            what
                                    + " for group '"
                                    + group
                                    + "' failed: "
                                    + (why == null ? error.message() : why);
                };
        return new MlogException(code(error), sentence);
    }

    /**
     * An error without a code of its own becomes COORDINATOR_NOT_AVAILABLE if it is temporary,
     * otherwise INVALID_REQUEST.
     */
    private static ErrorCode code(Errors error) {
        ErrorCode exact = CODES.get(error.code());
        if (exact != null) {
            return exact;
        }
        return error.exception() instanceof RetriableException
                ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                : ErrorCode.INVALID_REQUEST;
    }
}
