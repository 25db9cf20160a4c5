package io.mlog.shares.deadletter;

import io.mlog.model.Remedy;
import java.util.List;

/** The dead-letter topic cannot take the records until an operator changes something. */
public final class UnusableTopicException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Remedy> remedies;

    public UnusableTopicException(String reason, List<Remedy> remedies) {
        super(reason, null, false, false);
        this.remedies = List.copyOf(remedies);
    }

    /** The commands that let the records continue. */
    public List<Remedy> remedies() {
        return remedies;
    }
}
