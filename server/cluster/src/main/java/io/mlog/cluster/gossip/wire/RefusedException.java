package io.mlog.cluster.gossip.wire;

import java.io.IOException;

/** Gossip that was refused; an answer, not a bug, so it has no real stack trace. */
final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final Refusal refusal;

    /**
     * @param detail the value that was found, empty when the refusal needs none
     */
    RefusedException(Refusal refusal, String detail) {
        super(detail.isEmpty() ? refusal.here() : refusal.here() + " (" + detail + ")");
        this.refusal = refusal;
    }

    Refusal refusal() {
        return refusal;
    }
}
