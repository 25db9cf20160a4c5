package io.mlog.cluster.raft;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.model.ErrorCode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Appends commands to this node's log while it is the Raft leader: both its own commands and those
 * that other nodes forward. The number of pending proposals is bounded. Thread-safe.
 */
final class Proposals {
    private final RatisServer server;
    private final int maxPending;
    private final AtomicInteger count = new AtomicInteger();
    private final Map<ClientInvocationId, Proposal> open = new ConcurrentHashMap<>();
    private volatile @Nullable Throwable logFailure;
    private volatile @Nullable AdmissionQueue admissions;

    /**
     * @param maxPending the maximum number of pending proposals
     */
    Proposals(RatisServer server, int maxPending) {
        this.server = server;
        this.maxPending = maxPending;
    }

    /**
     * Appends a command to the log, provided that this node is the leader in {@code term} at the
     * time of the append. Blocks until Ratis has accepted the command, not until it is committed.
     *
     * @param id never used for another command
     */
    Proposal propose(ClientInvocationId id, long term, ByteString command) {
        Proposal proposal = new Proposal(term);
        if (count.incrementAndGet() > maxPending) {
            count.decrementAndGet();
            proposal.rejected(ErrorCode.NOT_READY, tooMany());
            return proposal;
        }
        open.put(id, proposal);
        proposal.settled()
                .whenComplete((settled, failure) -> {
                    open.remove(id);
                    count.decrementAndGet();
                });
        AdmissionQueue checked = admissions;
        MetadataCommand decoded = checked == null ? null : decode(command);
        if (checked != null && decoded != null && CommandAdmission.appliesTo(decoded)) {
            checked.add(decoded, proposal, () -> submitToRatis(id, command, proposal));
        } else {
            submitToRatis(id, command, proposal);
        }
        return proposal;
    }

    /** Returns null for a command of a newer release, which is left to the state machine. */
    private static @Nullable MetadataCommand decode(ByteString command) {
        try {
            return CommandCodec.decode(command.asReadOnlyByteBuffer());
        } catch (MetadataFormatException unknown) {
            return null;
        }
    }

    /** From now on administrative commands pass this queue before they are appended. */
    void admitThrough(AdmissionQueue queue) {
        admissions = queue;
    }

    /** The proposal whose command {@code request} carries. */
    Optional<Proposal> of(RaftClientRequest request) {
        return Optional.ofNullable(open.get(ClientInvocationId.valueOf(request)));
    }

    /**
     * Fails the pending proposals when the log can no longer be written, because Ratis never
     * completes them.
     */
    void logFailed(Throwable cause) {
        logFailure = cause;
        open.values().forEach(proposal -> failProposal(proposal, cause));
    }

    /** Why the log cannot be written. */
    Optional<Throwable> logFailure() {
        return Optional.ofNullable(logFailure);
    }

    /** Fails the pending proposals, because this node will apply no more commands. */
    void close(String reason) {
        open.values().forEach(proposal -> proposal.failed(reason));
    }

    private String tooMany() {
        return "too many metadata changes are pending (the limit is %d); try again"
                .formatted(maxPending);
    }

    private void submitToRatis(ClientInvocationId id, ByteString command, Proposal proposal) {
        try {
            server.submit(
                            server.request(id, RaftClientRequest.writeRequestType())
                                    .setMessage(Message.valueOf(command))
                                    .build())
                    .whenComplete((reply, failure) -> replied(proposal, reply, failure));
        } catch (IOException | RuntimeException e) {
            failProposal(proposal, e);
        }
    }

    /**
     * Handles Ratis' reply. A command that was applied locally is already complete, so only
     * failures remain.
     */
    private void replied(
            Proposal proposal, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (proposal.settled().isDone()) {
            return;
        }
        NotLeaderException notLeader = reply == null ? null : reply.getNotLeaderException();
        if (notLeader != null) {
            proposal.failed("this broker is not the controller");
        } else if (reply != null && reply.getLeaderNotReadyException() != null) {
            proposal.failed("this broker has only just become the controller");
        } else {
            failProposal(proposal, reply == null ? failure : reply.getException());
        }
    }

    private void failProposal(Proposal proposal, @Nullable Throwable cause) {
        Throwable failure = logFailure;
        if (failure == null) {
            proposal.failed("the metadata log rejected the change: " + RatisErrors.root(cause));
        } else if (proposal.isAppended()) {
            proposal.rejected(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the change may still be applied later, but " + RatisErrors.sentence(failure));
        } else {
            proposal.rejected(RatisErrors.code(failure), RatisErrors.sentence(failure));
        }
    }
}
