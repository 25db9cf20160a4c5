package io.mlog.cluster.raft;

import io.mlog.cluster.raft.files.QuorumFiles;
import io.mlog.cluster.raft.files.SnapshotFiles;
import io.mlog.cluster.raft.files.SnapshotFiles.Snapshot;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RatisInternals;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the Ratis log to the {@link MetadataMachine}. Ratis' single updater thread, the apply
 * thread, applies commands and takes and loads snapshots. Only the first snapshot is loaded by the
 * starting thread, before the apply thread runs. A request that waits for a command is completed
 * right after the command is applied.
 */
final class MetadataStateMachine extends BaseStateMachine {
    /** The callbacks through which the state machine reports to the owner of the log. */
    interface Events {
        /** The entry is committed and about to be applied; on the apply thread. */
        void committed(TermIndex entry);

        /** A new image is available; on the apply thread. */
        void applied(MetadataImage image);

        /** The command of {@code invocation} was applied; on the apply thread. */
        void commandApplied(ClientInvocationId invocation, CommandResult result);

        /**
         * All entries up to {@code to} are applied, whether commands or not; on the apply thread.
         */
        void advanced(TermIndex to);

        /** All entries up to {@code to} were loaded from a snapshot; on the apply thread. */
        void skipped(TermIndex to);

        /**
         * The proposal whose command {@code request} carries, if this instance of the log created
         * it.
         */
        Optional<Proposal> proposalOf(RaftClientRequest request);

        /** The current term of this node. */
        long term();

        /**
         * The image's hash should be sent to the other nodes for comparison; on the apply thread.
         */
        void comparisonDue(MetadataCommand.CompareImage comparison);

        /**
         * A snapshot is due, so that a restart need not replay many changes; on the apply thread.
         */
        void snapshotDue();

        /** The leader or this node's role has changed; called with Ratis' locks held. */
        void leadershipChanged();

        /** This node is the leader and has applied all previously committed entries. */
        void leaderReady();

        /** The log cannot be written any more. */
        void logFailed(Throwable cause);

        /** The state machine has failed with {@code cause}, and applies no more commands. */
        void broken(Throwable cause);

        /** This node was removed from the quorum, and the state machine was closed as a result. */
        void removed();

        /** The state machine was closed, whether or not the owner requested it. */
        void closed();
    }

    private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

    static final int ENTRIES_BETWEEN_ATTEMPTS = 500;

    /**
     * The number of metadata records after which a snapshot is due. Ratis counts only entries, but
     * one entry may change every partition, as each start of a broker does.
     */
    static final int RECORDS_BETWEEN_SNAPSHOTS = 5000;

    private final Events events;
    private final QuorumFiles quorum;
    private final SnapshotFiles snapshots = new SnapshotFiles();
    private MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private long noSnapshotBefore;
    private long recordsSinceSnapshot;
    private @Nullable IllegalStateException failure;

    /**
     * @param quorum the quorum files, which are kept up to date once the server has started
     */
    MetadataStateMachine(Events events, QuorumFiles quorum) {
        this.events = events;
        this.quorum = quorum;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
            throws IOException {
        // Ratis asserts the life cycle states, but the state machine must make the transitions.
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, storage);
                            quorum.open(storage, () -> abandonElection(server, group));
                            snapshots.open(storage);
                            load();
                        },
                        IOException.class);
    }

    /** Uses another thread, because the caller holds a lock that Ratis takes after its own. */
    private static void abandonElection(RaftServer server, RaftGroupId group) {
        Thread.startVirtualThread(() -> {
            try {
                RatisInternals.abandonElection(server.getDivision(group));
            } catch (IOException e) {
                LOG.debug("the metadata log is closed", e);
            }
        });
    }

    /** Called before another node's snapshot replaces the local state. */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        load();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        TransactionContext transaction = super.startTransaction(request);
        events.proposalOf(request).ifPresent(transaction::setStateMachineContext);
        return transaction;
    }

    /**
     * Rejects a command that was proposed in an earlier term of this node's leadership. Ratis holds
     * its locks during this call, so the term cannot change until the command is in the log.
     */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction)
            throws IOException {
        if (transaction.getStateMachineContext() instanceof Proposal proposal
                && !proposal.append(events.term())) {
            throw new StateMachineException("the controller has changed", false);
        }
        return transaction;
    }

    /**
     * Applies one command. Never throws, because Ratis hangs for a day if it is closed while it
     * handles such an exception. After a failure, the state machine instead applies no more
     * commands and takes no more snapshots until the process ends.
     */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        try {
            events.committed(TermIndex.valueOf(entry));
            CommandResult result = apply(entry);
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            events.applied(machine.image());
            if (transaction.getStateMachineContext() instanceof Proposal proposal) {
                proposal.applied(entry.getIndex(), result);
            }
            events.commandApplied(
                    ClientInvocationId.valueOf(entry.getStateMachineLogEntry()), result);
            events.advanced(getLastAppliedTermIndex());
            machine.takeDueComparison().ifPresent(events::comparisonDue);
            if (recordsSinceSnapshot >= RECORDS_BETWEEN_SNAPSHOTS) {
                events.snapshotDue();
            }
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (RuntimeException | Error e) {
            failure =
                    new IllegalStateException(
                            "metadata entry %d of term %d cannot be applied: %s"
                                    .formatted(entry.getIndex(), entry.getTerm(), e.getMessage()),
                            e);
            events.broken(failure);
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Called when an entry that is not a command was applied. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        events.committed(TermIndex.valueOf(term, index));
        super.notifyTermIndexUpdated(term, index);
        events.advanced(getLastAppliedTermIndex());
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
        quorum.votersChanged();
    }

    private CommandResult apply(LogEntryProto entry) {
        MetadataCommand command =
                CommandCodec.decode(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        long before = machine.replayedRecords();
        CommandResult result = machine.apply(entry.getIndex(), command);
        recordsSinceSnapshot += machine.replayedRecords() - before;
        return result;
    }

    /**
     * Takes a snapshot when Ratis considers one due. After a failed snapshot, Ratis calls this for
     * every command, so the next attempt is delayed to spare a full disk. The log retains all
     * entries in the meantime.
     */
    @Override
    public long takeSnapshot() {
        recordsSinceSnapshot = 0;
        TermIndex at = getLastAppliedTermIndex();
        if (failure != null || at == null || at.getIndex() < Math.max(0, noSnapshotBefore)) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        try {
            snapshots.write(new Snapshot(machine.image(), at));
            return at.getIndex();
        } catch (IOException e) {
            noSnapshotBefore = at.getIndex() + ENTRIES_BETWEEN_ATTEMPTS;
            LOG.warn(
                    "metadata snapshot at entry {} could not be written, the next attempt is at"
                            + " entry {}: {}",
                    at.getIndex(),
                    noSnapshotBefore,
                    e.toString());
            return RaftLog.INVALID_LOG_INDEX;
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots.storage();
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return snapshots.storage().getLatestSnapshot();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        events.leadershipChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.leadershipChanged();
    }

    @Override
    public void notifyLeaderReady() {
        events.leaderReady();
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean asAWhole) {
        if (!asAWhole) {
            events.removed();
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        events.logFailed(cause);
    }

    @Override
    public void close() throws IOException {
        super.close();
        events.closed();
    }

    private void load() throws IOException {
        Optional<Snapshot> latest = snapshots.loadLatest();
        if (latest.isPresent()) {
            machine = new MetadataMachine(latest.get().image());
            setLastAppliedTermIndex(latest.get().at());
            events.applied(machine.image());
            events.skipped(latest.get().at());
        }
    }
}
