package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.OverruledException;
import io.mlog.model.ErrorCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What is worth telling of what Ratis throws. */
final class RatisErrors {
    private static final int DEEPEST = 20;

    private RatisErrors() {}

    /**
     * What the innermost I/O failure says, or the innermost of all: the rest is Ratis' wrapping.
     */
    static String root(@Nullable Throwable e) {
        Throwable told = e;
        Throwable next = e;
        for (int depth = 0; next != null && depth < DEEPEST; depth++) {
            if (next instanceof IOException || !(told instanceof IOException)) {
                told = next;
            }
            next = next.getCause();
        }
        if (told == null) {
            return "no reason given";
        }
        return told.getMessage() == null ? told.toString() : told.getMessage();
    }

    /** What callers are told when the log cannot be written. */
    static String sentence(Throwable cause) {
        if (cause instanceof OverruledException) {
            return root(cause);
        }
        return "the metadata log cannot be written (%s): %s"
                .formatted(
                        root(cause),
                        isDiskFull(cause)
                                ? "free disk space; metadata changes resume automatically"
                                : "check the disk and restart this broker");
    }

    static ErrorCode code(Throwable cause) {
        return isDiskFull(cause) ? ErrorCode.DISK_FULL : ErrorCode.STORAGE_ERROR;
    }

    /** Whether the disk, or its quota, was full: then the log may be written again later. */
    static boolean isDiskFull(Throwable cause) {
        String why = root(cause);
        return why.contains("No space left") || why.contains("quota exceeded");
    }
}
