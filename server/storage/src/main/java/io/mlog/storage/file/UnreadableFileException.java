package io.mlog.storage.file;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The disk has failed to read a file that could be opened, as with a bad sector. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;

    public UnreadableFileException(Path file, @Nullable IOException cause) {
        super(
                "%s reading %s"
                        .formatted(cause == null ? "input/output error" : cause.getMessage(), file),
                cause);
        this.file = file;
    }

    public Path file() {
        return file;
    }
}
