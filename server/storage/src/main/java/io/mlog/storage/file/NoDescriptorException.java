package io.mlog.storage.file;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file could not be opened because no file descriptor was available. The disk has not failed, the
 * call has changed nothing, and it may succeed later.
 */
public final class NoDescriptorException extends IOException {
    private static final long serialVersionUID = 1L;

    /** The system's message for EMFILE and ENFILE, or their numbers as Netty reports them. */
    private static final Pattern MESSAGE =
            Pattern.compile("Too many open files|\\berror\\(-2[34]\\)");

    private static final int MOST_CAUSES = 20;

    NoDescriptorException(Path file, String reason, @Nullable IOException cause) {
        super(
                "no file descriptor is available for %s (%s): raise the limit with ulimit -n or LimitNOFILE"
                        .formatted(file, reason),
                cause);
    }

    /** Whether the failure, or one of its causes, is a lack of file descriptors. */
    public static boolean isCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MOST_CAUSES; i++) {
            if (cause instanceof NoDescriptorException
                    || MESSAGE.matcher(String.valueOf(cause.getMessage())).find()) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** The error for a client, which retries it. The log stays online. */
    public MlogException retriable() {
        return new MlogException(ErrorCode.STORAGE_ERROR, String.valueOf(getMessage()));
    }
}
