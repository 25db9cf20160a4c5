package io.mlog.console.registry;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/** Recognizes the errors of a broker that has no schema registry. */
public final class Unavailable {
    private Unavailable() {}

    /** Whether the broker is too old to have a registry, or its registry is turned off. */
    public static boolean isCauseOf(MlogException error) {
        return error.code() == ErrorCode.UNKNOWN_TYPE
                || error.code() == ErrorCode.UNSUPPORTED_VERSION;
    }

    /** The error, with a message that names the cause if the broker is too old. */
    public static MlogException explained(MlogException error) {
        return error.code() == ErrorCode.UNKNOWN_TYPE
                ? new MlogException(
                        error.code(),
                        "the broker's version has no schema registry: upgrade the brokers")
                : error;
    }
}
