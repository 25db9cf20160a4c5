package io.mlog.cluster.raft.rpc;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Decides when a follower needs a heartbeat to learn how far the log is committed. Every request
 * carries the commit index of the moment when it was made. When there are no further entries, Ratis
 * lets the follower wait for the next heartbeat, and all callers that wait for a command to be
 * applied there wait too.
 *
 * <p>Ratis sends a heartbeat before entries, never with them. So none is requested while entries
 * wait to be sent, since they will carry the commit index: otherwise a distant follower would
 * receive only heartbeats as long as the others commit.
 *
 * <p>One thread sends, another commits. Each writes its own fields before it reads the other's, so
 * that at least one of them sees what the follower lacks.
 */
final class CommitNews {
    private final LongSupplier logEnd;
    private final Runnable heartbeat;
    private volatile long committed = -1;
    private volatile long told = -1;
    private volatile long sentEnd = -1;

    /**
     * @param logEnd the index that the leader's next entry will get
     * @param heartbeat requests a heartbeat, sent as soon as the present request is answered
     */
    CommitNews(LongSupplier logEnd, Runnable heartbeat) {
        this.logEnd = logEnd;
        this.heartbeat = heartbeat;
    }

    /** Everything up to that entry is committed; called on the thread that applies. */
    void committed(long index) {
        committed = index;
        tell();
    }

    /** The request is about to be sent; called on the thread that sends to this follower. */
    void sending(AppendEntriesRequestProto request) {
        long first = request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0;
        told = request.getLeaderCommit();
        sentEnd = first + request.getEntriesCount();
        tell();
    }

    private void tell() {
        if (told < committed && sentEnd >= logEnd.getAsLong()) {
            heartbeat.run();
        }
    }
}
