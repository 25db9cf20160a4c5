package io.mlog.storage.runs;

import java.io.IOException;

/** A run is corrupt or closed, or its file cannot be read. Pass it to {@link RunSet#discard}. */
public final class UnreadableRunException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Run run;
    private final IOException failure;

    UnreadableRunException(Run run, IOException failure) {
        super("cannot read " + run.path() + ": " + failure.getMessage(), failure);
        this.run = run;
        this.failure = failure;
    }

    Run run() {
        return run;
    }

    public IOException failure() {
        return failure;
    }
}
