package io.mlog.storage.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;

/** What a failed access to a file tells people: the JDK often says the file's name only. */
public final class FileFailure {
    private FileFailure() {}

    /** The reason, with the file. */
    public static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException denied) {
            return "the broker's user is denied access to "
                    + denied.getFile()
                    + ": check its owner and permissions";
        }
        boolean bare = failure instanceof FileSystemException file && file.getReason() == null;
        return bare || failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
}
