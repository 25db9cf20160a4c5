package io.mlog.cluster.raft.rpc;

import static io.mlog.cluster.raft.files.DurableIndex.NO_ENTRY;

import io.mlog.cluster.raft.files.CheckedLog;
import io.mlog.cluster.raft.files.DurableIndex;
import io.mlog.cluster.raft.files.DurableIndexFile;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RatisInternals;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a voter that has lost acknowledged entries out of elections until it has caught up. Raft
 * assumes that no voter forgets, so such a vote could elect a leader that lacks committed entries.
 *
 * <p>A node finds a loss by its own {@link DurableIndex}. If its whole disk was reverted, only
 * another voter can know: the leader passes every voter's commit index on with its entries, and the
 * voters compare these in elections. If no voter knew, the node that still has the entries finds
 * that the leader's log contradicts them, and stops following with an {@link OverruledException}.
 *
 * <p>Any thread. The monitor guards the state, and is never held while Ratis handles a request.
 *
 * <p>Requests that change the log run one at a time. They overlap after a timeout or an election,
 * and Ratis then acknowledges entries that it has not appended or not flushed (RATIS-2906), or
 * drops queued writes (RATIS-2902). Heartbeats and votes do not wait for them.
 */
public final class VoteGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);

    /** The leader has abandoned its request by then, so waiting longer only occupies a thread. */
    private static final int MAX_WAIT_MS = 3000;

    private final PeerId self;
    private final ByteString selfId;
    private final CheckedLog checked;
    private final DurableIndexFile file;
    private final AcknowledgedEntries entries;
    private final Consumer<OverruledException> overruled;

    /** The node IDs of the voters that abstained since this node last knew a leader. */
    private final Set<String> abstained = new ConcurrentSkipListSet<>();

    /** Held while a request changes the log. Fair, so that no request overtakes an older one. */
    private final Lock changingLog = new ReentrantLock(true);

    /** The index of the last snapshot from a leader. Guarded by {@link #changingLog}. */
    private long installedIndex = Long.MIN_VALUE;

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean votes = true;

    /** Truncations and snapshots in progress, during which Ratis's flush index is not durable. */
    private int replacing;

    /**
     * @param file closed with this guard
     * @param overruled called when the log must be closed and replaced; must not block
     */
    public VoteGuard(
            PeerId self,
            CheckedLog checked,
            DurableIndexFile file,
            Consumer<OverruledException> overruled) {
        this.self = self;
        this.selfId = RaftIds.of(self).toByteString();
        this.checked = checked;
        this.file = file;
        this.entries = new AcknowledgedEntries(selfId, file, checked.index(), checked.last());
        this.overruled = overruled;
    }

    /** Begins to guard a server that has not started yet. */
    public synchronized void open(RaftServer.Division guarded) throws IOException {
        division = guarded;
        entries.open();
        decide();
        if (votes && checked.index().state() != DurableIndex.State.COMPLETE) {
            checked.deleteCorruptCopy();
        }
    }

    /** The node IDs of the voters that are known not to vote, this node included. */
    public List<String> abstaining() {
        List<String> nodeIds = new ArrayList<>(abstained);
        if (!votes) {
            nodeIds.add(self.nodeId());
        }
        return nodeIds.stream().sorted().toList();
    }

    /** The entry is about to be applied, after which others rely on it. */
    public synchronized void committed(TermIndex entry) {
        entries.committedTo(entry);
        record();
    }

    /** Call after the server is closed. */
    @Override
    public synchronized void close() {
        entries.close();
    }

    /** Responds to a candidate. */
    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        ByteString candidate = request.getServerRequest().getRequestorId();
        TermIndex reported = exchange(candidate, request);
        if (votes
                && !AcknowledgedEntries.lacks(
                        TermIndex.valueOf(
                                request.getCandidateLastEntry().getTerm(),
                                request.getCandidateLastEntry().getIndex()),
                        reported)) {
            return RatisInternals.vote(division(), request);
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(
                        RaftRpcReplyProto.newBuilder()
                                .setRequestorId(candidate)
                                .setReplyId(selfId)
                                .setRaftGroupId(request.getServerRequest().getRaftGroupId())
                                .setCallId(request.getServerRequest().getCallId())
                                .setSuccess(false))
                .setTerm(division().getInfo().getCurrentTerm())
                .setUnknownFields(votes ? GuardFields.reported(reported) : GuardFields.abstention())
                .build();
    }

    /** Completes this node's request for a vote. */
    synchronized RequestVoteRequestProto completeRequest(RequestVoteRequestProto request)
            throws IOException {
        if (!votes) {
            throw new IOException(self + " has lost metadata entries and is no candidate");
        }
        TermIndex reported = entries.reportedBy(request.getServerRequest().getReplyId());
        return request.toBuilder().setUnknownFields(GuardFields.reported(reported)).build();
    }

    /** Returns the reply as it may be counted. A voter of release 0.3.0 never abstains itself. */
    RequestVoteReplyProto counted(RequestVoteReplyProto reply) {
        ByteString voter = reply.getServerReply().getReplyId();
        TermIndex reported = exchange(voter, reply);
        boolean abstains =
                GuardFields.isAbstention(reply)
                        || (reply.hasLastEntry()
                                && AcknowledgedEntries.lacks(
                                        TermIndex.valueOf(
                                                reply.getLastEntry().getTerm(),
                                                reply.getLastEntry().getIndex()),
                                        reported));
        String nodeId = RaftIds.of(RaftPeerId.valueOf(voter)).nodeId();
        if (abstains) {
            abstained.add(nodeId);
        } else {
            abstained.remove(nodeId);
        }
        return abstains || !votes
                ? reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .build()
                : reply;
    }

    /**
     * Completes the leader's request.
     *
     * @param matched whether the follower has stored an entry of this leader
     */
    AppendEntriesRequestProto sending(AppendEntriesRequestProto request, boolean matched)
            throws IOException {
        learn(request);
        LogEntryProto previous =
                matched || !request.hasPreviousLog()
                        ? null
                        : log().get(request.getPreviousLog().getIndex());
        return previous == null
                ? request
                : request.toBuilder().mergeUnknownFields(GuardFields.previous(previous)).build();
    }

    /** Appends the leader's entries, and records them before they are acknowledged. */
    AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        return request.getEntriesCount() == 0
                ? appendAndRecord(request)
                : exclusively(() -> appendAndRecord(request));
    }

    private AppendEntriesReplyProto appendAndRecord(AppendEntriesRequestProto request)
            throws IOException {
        boolean truncates = prepare(request);
        AppendEntriesReplyProto reply;
        try {
            reply = RatisInternals.append(division(), request);
        } finally {
            if (truncates) {
                replaced();
            }
        }
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            learn(request);
        }
        synchronized (this) {
            // Ratis can report the commit index of entries that this node has not flushed.
            long durable = Math.min(reply.getFollowerCommit(), entries.flushed().getIndex());
            return reply.toBuilder().setFollowerCommit(durable).build();
        }
    }

    /** Installs a part of the leader's snapshot, and makes the whole snapshot durable. */
    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        return exclusively(() -> installAndRecord(request));
    }

    private InstallSnapshotReplyProto installAndRecord(InstallSnapshotRequestProto request)
            throws IOException {
        if (request.getSnapshotChunk().getDone() && hasQueuedWrites()) {
            throw new IOException(self + " is still writing metadata entries; try again");
        }
        synchronized (this) {
            rejectIfOverruled();
            replacing++;
        }
        try {
            InstallSnapshotReplyProto reply = RatisInternals.install(division(), request);
            if (reply.getResult() == InstallSnapshotResult.SUCCESS
                    && request.getSnapshotChunk().getDone()) {
                installedIndex = request.getSnapshotChunk().getTermIndex().getIndex();
                file.syncSnapshots();
                synchronized (this) {
                    entries.flushedTo(TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()));
                    record();
                }
            }
            return reply;
        } finally {
            replaced();
        }
    }

    /**
     * A former leader can still be writing its own entries. The flush index is no evidence right
     * after a snapshot, because Ratis resets it to the snapshot's index.
     */
    private boolean hasQueuedWrites() {
        TermIndex last = log().getLastEntryTermIndex();
        long flushed = log().getFlushIndex();
        return last != null && flushed < last.getIndex() && flushed != installedIndex;
    }

    private <T> T exclusively(CheckedSupplier<T, IOException> change) throws IOException {
        try {
            if (!changingLog.tryLock(MAX_WAIT_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException(self + " is still writing metadata entries; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(self + " is stopping", e);
        }
        try {
            return change.get();
        } finally {
            changingLog.unlock();
        }
    }

    /** Checks the request against this node's log, and returns whether it truncates that log. */
    private synchronized boolean prepare(AppendEntriesRequestProto request) throws IOException {
        rejectIfOverruled();
        long term = division().getInfo().getCurrentTerm();
        if (request.getLeaderTerm() < term
                || (request.getLeaderTerm() == term && division().getInfo().isLeader())) {
            return false;
        }
        if (contradictsCommitted(request)) {
            entries.overruledIn(request.getLeaderTerm());
            decide();
            overruled.accept(new OverruledException(entries.committed().getIndex()));
            rejectIfOverruled();
        }
        Optional<TermIndex> kept = lastKept(request);
        if (kept.isPresent()) {
            entries.truncating(kept.get());
            replacing++;
        }
        return kept.isPresent();
    }

    private boolean contradictsCommitted(AppendEntriesRequestProto request) throws IOException {
        TermIndex committed = entries.committed();
        for (LogEntryProto entry : request.getEntriesList()) {
            if (DurableIndex.contradicts(TermIndex.valueOf(entry), committed)) {
                return true;
            }
        }
        if (!request.hasPreviousLog()) {
            return false;
        }
        TermIndex previous = TermIndex.valueOf(request.getPreviousLog());
        // A voter that has forgotten its vote can elect a second leader in the same term.
        OptionalLong fingerprint = GuardFields.previousIn(request);
        LogEntryProto own =
                fingerprint.isPresent() && log().contains(previous)
                        ? log().get(previous.getIndex())
                        : null;
        return DurableIndex.contradicts(previous, committed)
                || (own != null
                        && own.getTerm() == previous.getTerm()
                        && GuardFields.fingerprint(own) != fingerprint.getAsLong());
    }

    /** The entry after which the request truncates the log; empty if it only appends. */
    private Optional<TermIndex> lastKept(AppendEntriesRequestProto request) {
        TermIndex kept =
                request.hasPreviousLog() ? TermIndex.valueOf(request.getPreviousLog()) : NO_ENTRY;
        TermIndex before = request.hasPreviousLog() ? log().getTermIndex(kept.getIndex()) : null;
        if (before != null && !before.equals(kept)) {
            return Optional.empty(); // Ratis rejects the request.
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            TermIndex own = log().getTermIndex(entry.getIndex());
            if (own == null) {
                break;
            }
            if (own.getTerm() != entry.getTerm()) {
                return Optional.of(kept);
            }
            kept = own;
        }
        return Optional.empty();
    }

    private void rejectIfOverruled() throws OverruledException {
        if (entries.isOverruled()) {
            throw new OverruledException(entries.committed().getIndex());
        }
    }

    private synchronized void replaced() {
        replacing--;
    }

    /** Takes the commit indexes that the leader passes on. */
    private synchronized void learn(AppendEntriesRequestProto request) {
        abstained.clear();
        for (CommitInfoProto info : request.getCommitInfosList()) {
            if (isVoter(info.getServer().getId())) {
                long index = Math.min(info.getCommitIndex(), request.getLeaderCommit());
                entries.reported(
                        info.getServer().getId(),
                        TermIndex.valueOf(request.getLeaderTerm(), index));
            }
        }
        record();
    }

    /** Takes what a voter knows about this node, and returns what this node knows about it. */
    private synchronized TermIndex exchange(ByteString peer, Message message) {
        if (isVoter(peer)) {
            entries.reported(selfId, GuardFields.reportedIn(message));
            record();
        }
        return entries.reportedBy(peer);
    }

    private boolean isVoter(ByteString peer) {
        return division().getRaftConf().getPeer(RaftPeerId.valueOf(peer)) != null;
    }

    private void record() {
        try {
            long index = log().getFlushIndex();
            TermIndex flushed = replacing == 0 && index >= 0 ? log().getTermIndex(index) : null;
            if (flushed != null) {
                entries.flushedTo(flushed);
            }
        } catch (IllegalStateException closed) {
            LOG.debug("the metadata log is closed", closed);
        }
        entries.record();
        decide();
    }

    private void decide() {
        if (votes == entries.isComplete()) {
            return;
        }
        RatisInternals.pauseElections(division(), votes);
        if (votes) {
            LOG.warn(
                    "this broker has lost metadata entries that it had acknowledged, and does not vote until it has caught up");
        } else {
            LOG.info("this broker has fetched the lost metadata entries, and votes again");
            checked.deleteCorruptCopy();
        }
        votes = entries.isComplete();
    }

    private RaftLog log() {
        return division().getRaftLog();
    }

    private RaftServer.Division division() {
        return Objects.requireNonNull(division, "the guard is not open");
    }
}
