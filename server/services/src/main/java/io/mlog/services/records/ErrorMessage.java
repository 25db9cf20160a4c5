package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The message of a refusal. */
public final class ErrorMessage {
    private ErrorMessage() {}

    /** The service's message, or the name of the code when there is none. */
    public static String of(ErrorCode code, @Nullable String message) {
        return message == null ? "rejected with " + code : message;
    }
}
