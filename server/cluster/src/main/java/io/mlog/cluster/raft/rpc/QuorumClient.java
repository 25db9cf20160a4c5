package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.UUID;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Calls the {@link LeaderService} of other nodes, over the lanes that Raft does not use. */
public final class QuorumClient {
    private static final int MARGIN_MS = 200;

    private final UUID group;
    private final PeerLines lines;

    public QuorumClient(UUID group, PeerLines lines) {
        this.group = group;
        this.lines = lines;
    }

    /**
     * Forwards commands, and blocks until the peer responds.
     *
     * @throws NotSentException if the peer definitely did not receive the commands
     * @throws IOException if the peer may have received them
     */
    public QuorumReply submit(PeerId peer, ForwardedCommands commands) throws IOException {
        return call(
                peer, RaftCall.SUBMIT, out -> QuorumCodec.put(commands, out), commands.timeoutMs());
    }

    /**
     * Resends commands, some of which the peer may already have received. The peer accepts none of
     * them twice. A peer of an older version that does not know this call rejects it.
     */
    public QuorumReply submitAgain(PeerId peer, ForwardedCommands commands) throws IOException {
        return call(
                peer,
                RaftCall.SUBMIT_AGAIN,
                out -> QuorumCodec.put(commands, out),
                commands.timeoutMs());
    }

    /** Requests the commit index from the leader; blocks. */
    public QuorumReply catchUp(PeerId peer, int timeoutMs) throws IOException {
        return call(peer, RaftCall.CATCH_UP, out -> out.writeInt(timeoutMs), timeoutMs);
    }

    /** Returns the leader that a peer follows; blocks. */
    public QuorumReply whoLeads(PeerId peer, int timeoutMs) throws IOException {
        return call(peer, RaftCall.WHO_LEADS, out -> {}, timeoutMs);
    }

    /** Looks up, on the leader, the peer that the cluster knows under a node ID; blocks. */
    public QuorumReply whoIs(PeerId peer, String nodeId, int timeoutMs) throws IOException {
        return call(peer, RaftCall.WHO_IS, out -> out.writeUTF(nodeId), timeoutMs);
    }

    /** See {@link LeaderService#mayReturn}. Fails if the leader runs 0.2.0 or earlier. */
    public boolean mayReturn(PeerId leader, PeerId self, int timeoutMs) throws IOException {
        return call(leader, RaftCall.MAY_RETURN, out -> out.writeUTF(self.toString()), timeoutMs)
                        instanceof QuorumReply.Known known
                && known.peer().isPresent();
    }

    private QuorumReply call(PeerId peer, RaftCall call, Content content, int timeoutMs)
            throws IOException {
        ByteString.Output request = ByteString.newOutput();
        DataOutputStream out = new DataOutputStream(request);
        new QuorumCodec.Receiver(group, peer).writeTo(out);
        content.writeTo(out);
        out.flush();
        ByteString reply = lines.call(peer, call, request.toByteString(), timeoutMs + MARGIN_MS);
        return QuorumCodec.takeReply(new DataInputStream(reply.newInput()));
    }

    /** Writes the request body, which follows the receiver header. */
    @FunctionalInterface
    private interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }
}
