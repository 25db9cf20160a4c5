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
     * Forwards commands; blocks until they are answered.
     *
     * @throws NotSentException when the peer certainly did not receive them
     * @throws IOException when it may have received them
     */
    public QuorumReply submit(PeerId peer, ForwardedCommands commands) throws IOException {
        return call(
                peer, RaftCall.SUBMIT, out -> QuorumCodec.put(commands, out), commands.timeoutMs());
    }

    /**
     * Forwards commands again, some of which the peer may have received: it accepts none of them
     * twice. A peer of an older version that does not know this call refuses it.
     */
    public QuorumReply submitAgain(PeerId peer, ForwardedCommands commands) throws IOException {
        return call(
                peer,
                RaftCall.SUBMIT_AGAIN,
                out -> QuorumCodec.put(commands, out),
                commands.timeoutMs());
    }

    /** Asks the leader for the commit index; blocks. */
    public QuorumReply catchUp(PeerId peer, int timeoutMs) throws IOException {
        return call(peer, RaftCall.CATCH_UP, out -> out.writeInt(timeoutMs), timeoutMs);
    }

    /** Asks a peer for its leader; blocks. */
    public QuorumReply whoLeads(PeerId peer, int timeoutMs) throws IOException {
        return call(peer, RaftCall.WHO_LEADS, out -> {}, timeoutMs);
    }

    /** Asks the leader for the peer that the cluster knows under a node id; blocks. */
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

    /** What a call says behind its receiver. */
    @FunctionalInterface
    private interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }
}
