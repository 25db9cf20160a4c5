package io.mlog.cli.terminal;

import io.mlog.broker.net.sockets.FileDescriptors;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Describes a command's failure in one line. */
public final class Failure {
    private Failure() {}

    /** The reason, without the wrappers of futures and without line breaks. */
    public static String describe(Throwable error) {
        Throwable cause = unwrap(error);
        return FileDescriptors.want(cause)
                .map(want -> want + " (" + words(cause) + ")")
                .orElseGet(() -> words(cause));
    }

    private static String words(Throwable cause) {
        String message = cause.getMessage();
        String text =
                switch (cause) {
                    case MlogException refused -> refused.reason();
                    case AccessDeniedException denied when denied.getFile() != null ->
                            FileOwner.sentence(Path.of(denied.getFile()));
                    case IOException io when message == null || isBare(io) ->
                            io.getClass().getSimpleName() + (message == null ? "" : ": " + message);
                    default -> message == null ? cause.getClass().getSimpleName() : message;
                };
        return Printable.line(text);
    }

    /** The error that a future or an unchecked wrapper carries. */
    public static Throwable unwrap(Throwable error) {
        Throwable cause = error;
        while ((cause instanceof CompletionException
                        || cause instanceof ExecutionException
                        || cause instanceof UncheckedIOException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Whether the error is a file system error whose message is only the file's name. */
    private static boolean isBare(IOException error) {
        return error instanceof java.nio.file.FileSystemException file && file.getReason() == null;
    }
}
