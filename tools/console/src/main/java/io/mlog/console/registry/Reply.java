package io.mlog.console.registry;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.CallSchemaRegistry;
import java.util.stream.IntStream;

/** A parsed response of the REST API: a result or an error. */
record Reply(int status, JsonValue body) {
    static final int NO_ROUTE = 404;
    static final int NO_SUBJECT = 40401;
    static final int NO_VERSION = 40402;
    static final int NO_SCHEMA = 40403;
    static final int SUBJECT_ALREADY_DELETED = 40404;
    static final int VERSION_ALREADY_DELETED = 40406;
    static final int NO_OWN_LEVEL = 40408;
    static final int TOO_LARGE = 42209;

    static Reply of(CallSchemaRegistry.Response response) {
        return new Reply(response.status(), new JsonValue(response.json()));
    }

    /** Whether this is an error with one of these codes. */
    boolean is(int... errorCodes) {
        return isError()
                && IntStream.of(errorCodes)
                        .anyMatch(code -> code == body.field("error_code").number());
    }

    /** The result; throws the error with the registry's message. */
    JsonValue result() {
        if (isError()) {
            throw new MlogException(errorCode(), body.field("message").text());
        }
        return body;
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
