package io.mlog.console.registry;

import com.fasterxml.jackson.jr.ob.JSON;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A response of the REST API: a result or an error, as JSON. */
record Reply(int status, String body) {
    static final int NO_ROUTE = 404;
    static final int NO_SUBJECT = 40401;
    static final int NO_VERSION = 40402;
    static final int NO_SCHEMA = 40403;
    static final int SUBJECT_ALREADY_DELETED = 40404;
    static final int VERSION_ALREADY_DELETED = 40406;
    static final int NO_OWN_LEVEL = 40408;
    static final int TOO_LARGE = 42209;

    private record Failure(int error_code, String message) {}

    /** Whether this is an error with one of these codes. */
    boolean is(int... errorCodes) {
        return isError()
                && IntStream.of(errorCodes).anyMatch(code -> code == failure().error_code());
    }

    /** Returns this reply, or throws the error with the registry's message. */
    Reply checked() {
        if (isError()) {
            throw new MlogException(errorCode(), failure().message());
        }
        return this;
    }

    /** The result. Fields that the type does not declare are ignored. */
    <T> T as(Class<T> type) {
        return checked().parsed(() -> JSON.std.beanFrom(type, body));
    }

    /** The elements of a result that is an array. */
    <T> List<T> listOf(Class<T> type) {
        return checked().parsed(() -> JSON.std.listOfFrom(type, body));
    }

    /** The fields of a result that is an object. */
    Map<String, Object> fields() {
        return checked().parsed(() -> JSON.std.mapFrom(body));
    }

    private Failure failure() {
        return parsed(() -> JSON.std.beanFrom(Failure.class, body));
    }

    private interface Parsing<T> {
        T run() throws IOException;
    }

    private <T> T parsed(Parsing<T> parsing) {
        try {
            return parsing.run();
        } catch (IOException e) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "unexpected response from the schema registry: " + e.getMessage());
        }
    }

    private boolean isError() {
        return status >= 300;
    }

    private ErrorCode errorCode() {
        return switch (status) {
            case 401, 403 -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
            case 404 -> ErrorCode.RESOURCE_NOT_FOUND;
            case 501 -> ErrorCode.POLICY_VIOLATION;
            default -> status >= 500 ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST;
        };
    }
}
