package io.mlog.core.metadata.quorum;

import io.mlog.model.PeerId;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Tests whether the process of a quorum member runs. The response to a ping needs neither a disk
 * nor a lock. Any thread; no method blocks.
 */
public interface Pings {
    /** For a quorum without a network, in which no peer supports pings. */
    Pings NONE =
            new Pings() {
                @Override
                public OptionalLong announcedPauseMs(PeerId peer) {
                    return OptionalLong.empty();
                }

                @Override
                public void ping(
                        PeerId witness, PeerId suspect, long timeoutMs, Consumer<Result> done) {
                    done.accept(Result.INCONCLUSIVE);
                }
            };

    /** What a witness has observed. */
    enum Result {
        RESPONDED,
        SILENT,
        /** The witness was paused itself, could not send the ping, or could not be reached. */
        INCONCLUSIVE
    }

    /**
     * The longest garbage collection pause that the peer last said it expects. Empty if the peer is
     * not known to support pings.
     */
    OptionalLong announcedPauseMs(PeerId peer);

    /**
     * Makes the witness, which may be this node, ping the suspect.
     *
     * @param done called exactly once, on any thread
     */
    void ping(PeerId witness, PeerId suspect, long timeoutMs, Consumer<Result> done);
}
