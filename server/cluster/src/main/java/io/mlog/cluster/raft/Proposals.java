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
 * Puts commands into the log of this node while it leads: its own, and those that other nodes hand
 * over. At most a fixed number wait at once. Any thread.
 */
final class Proposals {
    private final RatisServer server;
    private final int most;
    private final AtomicInteger count = new AtomicInteger();
    private final Map<ClientInvocationId, Proposal> open = new ConcurrentHashMap<>();
    private volatile @Nullable Throwable logFailure;
    private volatile @Nullable AdmissionQueue admissions;

    /**
     * @param most commands that may wait at once
     */
    Proposals(RatisServer server, int most) {
        this.server = server;
        this.most = most;
    }

    /**
     * Puts a command into the log, when this node leads in {@code term} as it is appended. Blocks
     * while Ratis takes it, not until it is committed.
     *
     * @param id never used for another command
     */
    Proposal propose(ClientInvocationId id, long term, ByteString command) {
        Proposal proposal = new Proposal(term);
        if (count.incrementAndGet() > most) {
            count.decrementAndGet();
            proposal.refused(ErrorCode.NOT_READY, tooMany());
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
            checked.add(decoded, proposal, () -> handOver(id, command, proposal));
        } else {
            handOver(id, command, proposal);
        }
        return proposal;
    }

    /** Null for a command of a newer release, which is left to the state machine. */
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

    /** The proposal that {@code request} carries the command of. */
    Optional<Proposal> of(RaftClientRequest request) {
        return Optional.ofNullable(open.get(ClientInvocationId.valueOf(request)));
    }

    /**
     * The log cannot be written any more: Ratis leaves those that wait for it without an answer.
     */
    void logFailed(Throwable cause) {
        logFailure = cause;
        open.values().forEach(proposal -> notTaken(proposal, cause));
    }

    /** Why the log cannot be written. */
    Optional<Throwable> logFailure() {
        return Optional.ofNullable(logFailure);
    }

    /** Nothing will be applied here any more. */
    void close(String reason) {
        open.values().forEach(proposal -> proposal.failed(reason));
    }

    private String tooMany() {
        return "too many metadata changes are pending (the limit is %d); try again".formatted(most);
    }

    private void handOver(ClientInvocationId id, ByteString command, Proposal proposal) {
        try {
            server.submit(
                            server.request(id, RaftClientRequest.writeRequestType())
                                    .setMessage(Message.valueOf(command))
                                    .build())
                    .whenComplete((reply, failure) -> replied(proposal, reply, failure));
        } catch (IOException | RuntimeException e) {
            notTaken(proposal, e);
        }
    }

    /** A command that was applied here has been answered by then; what is left are failures. */
    private void replied(
            Proposal proposal, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (proposal.settled().isDone()) {
            return;
        }
        NotLeaderException elsewhere = reply == null ? null : reply.getNotLeaderException();
        if (elsewhere != null) {
            proposal.failed("this broker is not the controller");
        } else if (reply != null && reply.getLeaderNotReadyException() != null) {
            proposal.failed("this broker has only just become the controller");
        } else {
            notTaken(proposal, reply == null ? failure : reply.getException());
        }
    }

    private void notTaken(Proposal proposal, @Nullable Throwable cause) {
        Throwable failure = logFailure;
        if (failure == null) {
            proposal.failed("the metadata log rejected the change: " + RatisErrors.root(cause));
        } else if (proposal.isAppended()) {
            proposal.refused(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the change may still be applied later, but " + RatisErrors.sentence(failure));
        } else {
            proposal.refused(RatisErrors.code(failure), RatisErrors.sentence(failure));
        }
    }
}
