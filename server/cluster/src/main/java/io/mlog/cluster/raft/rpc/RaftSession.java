package io.mlog.cluster.raft.rpc;

import io.mlog.model.PeerId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls of one connection from a peer, one after the other, on the connection's thread.
 */
final class RaftSession {
    private final RaftServer server;
    private final RaftPeerId self;
    private final SocketRpcType.Wiring wiring;
    private @Nullable PeerId leader;

    RaftSession(RaftServer server, RaftPeerId self, SocketRpcType.Wiring wiring) {
        this.server = server;
        this.self = self;
        this.wiring = wiring;
    }

    /** The reply to the call in {@code frame}, which must be meant for this node. */
    ByteString answer(byte[] frame) throws IOException {
        ByteString request = ByteString.copyFrom(frame, 1, frame.length - 1);
        return switch (RaftCall.of(frame[0])) {
            case REQUEST_VOTE -> vote(RequestVoteRequestProto.parseFrom(request));
            case START_ELECTION -> {
                var start = StartLeaderElectionRequestProto.parseFrom(request);
                checkPeers(start.getServerRequest());
                yield server.startLeaderElection(start).toByteString();
            }
            case APPEND_ENTRIES -> append(AppendEntriesRequestProto.parseFrom(request));
            case INSTALL_SNAPSHOT -> install(InstallSnapshotRequestProto.parseFrom(request));
            case PING -> wiring.pings().witness(request);
            case SUBMIT, SUBMIT_AGAIN, CATCH_UP, WHO_LEADS, WHO_IS, MAY_RETURN ->
                    answerOurs(RaftCall.of(frame[0]), request);
        };
    }

    /** The leader that sent its log over this connection, if one did. */
    Optional<PeerId> leader() {
        return Optional.ofNullable(leader);
    }

    /**
     * Ratis shuts down a former voter that asks for votes, even if it is about to be added again.
     */
    private ByteString vote(RequestVoteRequestProto request) throws IOException {
        checkPeers(request.getServerRequest());
        var reply = wiring.guard().vote(request);
        if (reply.getShouldShutdown()
                && wiring.service().mayReturn(senderOf(request.getServerRequest()))) {
            reply = reply.toBuilder().setShouldShutdown(false).build();
        }
        return reply.toByteString();
    }

    private ByteString append(AppendEntriesRequestProto request) throws IOException {
        checkPeers(request.getServerRequest());
        AppendEntriesReplyProto reply = wiring.guard().append(request);
        if (reply.getResult() != AppendResult.NOT_LEADER) {
            heard(request.getServerRequest());
            wiring.pings().received(senderOf(request.getServerRequest()), request);
        }
        return reply.toBuilder()
                .setUnknownFields(SocketPings.announcement())
                .build()
                .toByteString();
    }

    private ByteString install(InstallSnapshotRequestProto request) throws IOException {
        checkPeers(request.getServerRequest());
        InstallSnapshotReplyProto reply = wiring.guard().install(request);
        if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            heard(request.getServerRequest());
        }
        return reply.toByteString();
    }

    /**
     * Called before the reply is sent: afterwards the leader relies on this node having heard from
     * it.
     */
    private void heard(RaftRpcRequestProto request) {
        leader = RaftIds.of(RaftPeerId.valueOf(request.getRequestorId()));
        wiring.events().leaderHeard(leader);
    }

    private ByteString answerOurs(RaftCall call, ByteString request) throws IOException {
        DataInputStream in = new DataInputStream(request.newInput());
        wiring.receiver().check(in, this::misdirected);
        QuorumReply reply =
                switch (call) {
                    case SUBMIT, SUBMIT_AGAIN ->
                            wiring.service().submit(QuorumCodec.takeCommands(in));
                    case CATCH_UP -> wiring.service().catchUp(in.readInt());
                    case WHO_IS -> wiring.service().whoIs(in.readUTF());
                    case MAY_RETURN ->
                            new QuorumReply.Known(
                                    Optional.of(PeerId.parse(in.readUTF()))
                                            .filter(wiring.service()::mayReturn));
                    default -> wiring.service().whoLeads();
                };
        ByteString.Output out = ByteString.newOutput();
        QuorumCodec.put(reply, new DataOutputStream(out));
        return out.toByteString();
    }

    private void checkPeers(RaftRpcRequestProto request) throws IOException {
        RaftPeerId receiver = RaftPeerId.valueOf(request.getReplyId());
        if (!receiver.equals(self)) {
            misdirected(
                    RaftGroupId.valueOf(request.getRaftGroupId().getId()).getUuid(),
                    receiver.toString());
            throw new IOException("this is node %s and not %s".formatted(self, receiver));
        }
        if (!wiring.lostVoters().isEmpty()) {
            PeerId sender = senderOf(request);
            if (wiring.lostVoters().contains(sender)) {
                throw new IOException(
                        "the cluster was recovered without %s: stop that broker and wipe its data directory"
                                .formatted(sender));
            }
        }
    }

    /** Takes the group and the peer ID for which a rejected request was meant. */
    private void misdirected(UUID group, String receiver) {
        if (!group.equals(wiring.group())
                && PeerId.parse(receiver).nodeId().equals(wiring.self().nodeId())) {
            wiring.port().calledBy(new OtherQuorum(group));
        }
    }

    private static PeerId senderOf(RaftRpcRequestProto request) {
        return RaftIds.of(RaftPeerId.valueOf(request.getRequestorId()));
    }
}
