package io.mlog.schemas.state;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/** An error of the REST API, with the code that clients know from Confluent's registry. */
public final class RegistryException extends RuntimeException {
    private final Code code;

    /** The first three digits are the HTTP status. */
    public enum Code {
        BAD_REQUEST(400),
        FORBIDDEN(40301),
        NO_ROUTE(404),
        NO_SUBJECT(40401),
        NO_VERSION(40402),
        NO_SCHEMA(40403),
        SUBJECT_SOFT_DELETED(40404),
        SUBJECT_NOT_SOFT_DELETED(40405),
        VERSION_SOFT_DELETED(40406),
        VERSION_NOT_SOFT_DELETED(40407),
        NO_CONFIG(40408),
        NO_MODE(40409),
        WRONG_METHOD(405),
        INCOMPATIBLE(409),
        INVALID_SCHEMA(42201),
        INVALID_VERSION(42202),
        INVALID_LEVEL(42203),
        INVALID_MODE(42204),
        NOT_PERMITTED(42205),
        REFERENCED(42206),
        ID_DIFFERS(42207),
        INVALID_SUBJECT(42208),
        TOO_LARGE(42209),
        STORE_FAILED(50001),
        OUTCOME_UNKNOWN(50002),
        TOO_SLOW(50005),
        UNAVAILABLE(50301);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        /** Whether a response is an error with this code. */
        public boolean isIn(String body) {
            return body.startsWith("{\"error_code\":" + number + ",");
        }

        public int status() {
            return number < 1000 ? number : number / 100;
        }
    }

    /** Records no stack trace, because the cause is the request. */
    public RegistryException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** The body of the response. */
    public String json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("error_code", code.number)
                .put("message", getMessage())
                .toString();
    }
}
