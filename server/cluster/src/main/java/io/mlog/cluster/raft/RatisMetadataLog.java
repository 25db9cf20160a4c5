package io.mlog.cluster.raft;

import io.mlog.cluster.raft.files.CheckedLog;
import io.mlog.cluster.raft.files.DurableIndexFile;
import io.mlog.cluster.raft.files.LostVoters;
import io.mlog.cluster.raft.files.PrivateFiles;
import io.mlog.cluster.raft.files.QuorumFiles;
import io.mlog.cluster.raft.files.UnreadableFiles;
import io.mlog.cluster.raft.rpc.Followers;
import io.mlog.cluster.raft.rpc.ForwardedCommands;
import io.mlog.cluster.raft.rpc.LeaderService;
import io.mlog.cluster.raft.rpc.OverruledException;
import io.mlog.cluster.raft.rpc.PeerAddresses;
import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.cluster.raft.rpc.RaftPort;
import io.mlog.cluster.raft.rpc.SocketPings;
import io.mlog.cluster.raft.rpc.SocketRpcType;
import io.mlog.cluster.raft.rpc.TransportEvents;
import io.mlog.cluster.raft.rpc.VoteGuard;
import io.mlog.core.controller.WatchTimes;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog.Leadership;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.impl.RatisInternals;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log on Apache Ratis, and this node's membership in the quorum that replicates it. If
 * the directory has no log, the settings decide whether the node bootstraps a quorum of its own or
 * waits to be added to an existing one. If the directory has a log, the node resumes from it, even
 * if the addresses of its peers have changed.
 *
 * <p>Ratis' threads write and apply entries; callers only submit commands. If the log can no longer
 * be applied, or Ratis closes it unexpectedly, {@code fatal} is called once and the process is
 * expected to exit. If the log cannot be written, for example on a full disk, every later command
 * of this node fails with that reason, but images stay readable. {@link ReopeningMetadataLog} then
 * reopens the log.
 */
public final class RatisMetadataLog implements ReopeningMetadataLog.MetadataLogInstance {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);

    private static final int LEADERSHIP_TRANSFER_MS = 1000;
    private static final int REMOVAL_MS = 5000;

    private final RaftSettings settings;
    private final RaftPort port;
    private final Consumer<MetadataImage> images;
    private final Consumer<Throwable> fatal;
    private final Followers followers = new Followers();
    private final PeerLines lines;
    private final SocketPings pings;
    private final CheckedLog checked;
    private final VoteGuard guard;
    private final RatisServer server;
    private final AppliedIndex applied = new AppliedIndex();
    private final Proposals proposals;
    private final QuorumCheck contact;
    private final LeaderLocator leaders;
    private final CommandSubmitter commands;
    private final ReadBarriers barriers;
    private final LeaderRpcService rpcService;
    private final RatisQuorum quorum;
    private final QuorumEvents events;
    private final LeaderWatch watch;
    private final EarlySnapshots snapshots;
    private final PrivateFiles privateFiles;
    private final CompletableFuture<Void> leaderReady = new CompletableFuture<>();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private final CompletableFuture<Throwable> unwritable = new CompletableFuture<>();
    private final AtomicBoolean fatalReported = new AtomicBoolean();
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile boolean applying;

    private RatisMetadataLog(
            RaftSettings settings,
            RaftPort port,
            PeerAddresses addresses,
            Consumer<MetadataImage> images,
            Consumer<Throwable> fatal)
            throws IOException {
        this.settings = settings;
        this.port = port;
        this.images = images;
        this.fatal = fatal;
        privateFiles = new PrivateFiles(settings.directory());
        privateFiles.restrict();
        new UnreadableFiles(settings.directory(), settings.groupDirectory())
                .moveAside(settings.self());
        QuorumFiles quorumFiles = new QuorumFiles(settings.groupDirectory());
        quorumFiles.repair(settings.self());
        StoredQuorum stored = StoredQuorum.open(settings);
        checked =
                CheckedLog.of(
                        settings.directory(),
                        settings.groupDirectory(),
                        stored.isOnlyVoter(settings.self()));
        UUID group = settings.group().getUuid();
        TransportHandler transport = new TransportHandler();
        LostVoters lost = LostVoters.in(settings.directory());
        lines =
                new PeerLines(
                        () -> lost.removeFrom(addresses.known()),
                        settings.sealing(),
                        transport::connectionLost);
        pings = new SocketPings(group, settings.self(), lines);
        StateMachineEvents machine = new StateMachineEvents();
        guard =
                new VoteGuard(
                        settings.self(),
                        checked,
                        new DurableIndexFile(settings.directory(), settings.groupDirectory()),
                        machine::overruled);
        server =
                RatisServer.build(
                        settings,
                        stored,
                        new SocketRpcType.Wiring(
                                group,
                                settings.self(),
                                lost.peers(),
                                port,
                                lines,
                                followers,
                                pings,
                                guard,
                                transport,
                                transport,
                                RatisProperties.CALL_TIMEOUT_MS,
                                RatisProperties.VOTE_TIMEOUT_MS),
                        new MetadataStateMachine(machine, quorumFiles));
        QuorumClient client = new QuorumClient(group, lines);
        leaders = new LeaderLocator(settings.self(), server, client, lines);
        proposals = new Proposals(server, settings.maxPending());
        contact = new QuorumCheck(server, followers);
        commands =
                new CommandSubmitter(settings, server, leaders, proposals, client, lines, applied);
        barriers =
                new ReadBarriers(
                        leaders,
                        contact,
                        client,
                        new Replacement(settings, server, client),
                        applied,
                        settings.maxPending(),
                        settings.submitTimeoutMs());
        rpcService = new LeaderRpcService(server, leaders, proposals, contact, this::image);
        quorum = new RatisQuorum(server, followers, lines);
        events = new QuorumEvents(quorum::leadership);
        watch = new LeaderWatch(server, lines);
        snapshots = new EarlySnapshots(server);
    }

    /**
     * Starts the log, which is open when this method returns. {@link #barrier} completes when this
     * node has caught up with the quorum, and {@link #leaderReady} when it first becomes the
     * leader.
     *
     * @param port this node's bound port; closed with the log, or when starting fails
     * @param addresses the addresses of the other nodes
     * @param images called with every new image, in order, on the apply thread; must not block
     * @param fatal called at most once, on any thread, when this node's metadata log has failed
     *     permanently
     * @throws IOException if the directory cannot be read or written, or if this node is the only
     *     voter and its log is corrupt; the message names the file
     */
    public static RatisMetadataLog start(
            RaftSettings settings,
            RaftPort port,
            PeerAddresses addresses,
            Consumer<MetadataImage> images,
            Consumer<Throwable> fatal)
            throws IOException {
        try {
            Files.createDirectories(settings.directory());
            RatisMetadataLog log = new RatisMetadataLog(settings, port, addresses, images, fatal);
            log.startServer();
            return log;
        } catch (IOException | RuntimeException e) {
            port.close();
            throw new IOException(
                    "the metadata log in %s cannot be opened: %s"
                            .formatted(settings.directory(), RatisErrors.root(e)),
                    e);
        }
    }

    /** Whether the directory holds a log of the cluster. */
    public static boolean exists(RaftSettings settings) {
        return Files.exists(settings.groupDirectory());
    }

    /**
     * Completes when this node first becomes the leader and has applied all earlier committed
     * entries.
     */
    public CompletableFuture<Void> leaderReady() {
        return leaderReady.copy();
    }

    @Override
    public CompletableFuture<Throwable> unwritable() {
        return unwritable.copy();
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(CommandCodec.encode(command));
        Submission submission = commands.open(bytes);
        Optional<Throwable> failure = proposals.logFailure();
        if (bytes.size() > RatisProperties.MAX_COMMAND_BYTES) {
            submission.fail(
                    ErrorCode.INVALID_REQUEST,
                    "the metadata change is %d bytes, and the limit is %d; split it into smaller requests"
                            .formatted(bytes.size(), RatisProperties.MAX_COMMAND_BYTES));
        } else if (closing.get() || removed.isDone()) {
            submission.fail(
                    ErrorCode.NOT_READY,
                    removed.isDone()
                            ? "this broker was removed from the cluster"
                            : "this broker is stopping");
        } else if (failure.isPresent()) {
            submission.fail(RatisErrors.code(failure.get()), RatisErrors.sentence(failure.get()));
        } else if (!submission.isDone()) {
            commands.route(submission);
        }
        return submission.result();
    }

    @Override
    public void admitBy(CommandAdmission admission) {
        proposals.admitThrough(new AdmissionQueue(admission, this::image));
    }

    @Override
    public CompletableFuture<Long> barrier() {
        // Elections and membership changes are entries but not commands: return a command's index.
        return barriers.barrier().thenApply(entry -> appliedIndex());
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public boolean isApplying() {
        return applying;
    }

    @Override
    public Leadership leadership() {
        QuorumLeadership leadership = quorum.leadership();
        return new Leadership(
                // Ratis can keep naming the last leader after the majority is lost.
                leadership
                        .leader()
                        .filter(_ -> contact.silentMs() < WatchTimes.DEFAULTS.sessionMs())
                        .map(PeerId::nodeId),
                leadership.term(),
                quorum.establishedVoters().stream().map(PeerId::nodeId).toList());
    }

    @Override
    public PeerId self() {
        return settings.self();
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return quorum.leadership();
    }

    @Override
    public QuorumView view() {
        return quorum.view();
    }

    @Override
    public CompletableFuture<Void> change(QuorumView current, QuorumChange change) {
        return quorum.change(current, change);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return quorum.transferLeadership(to);
    }

    @Override
    public void listen(QuorumListener listener) {
        events.listen(listener);
    }

    @Override
    public Pings pings() {
        return pings;
    }

    @Override
    public List<String> abstaining() {
        return guard.abstaining();
    }

    @Override
    public Optional<String> lostEntries() {
        return checked.loss(image);
    }

    @Override
    public long silentMs() {
        return contact.silentMs();
    }

    @Override
    public void callController() {
        leaders.callLeader();
    }

    /**
     * Waits at most {@link RaftSettings#lastCommandsMs} for pending commands, transfers the
     * leadership if another voter can take it, and closes the log.
     */
    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        try {
            commands.awaitNone(settings.lastCommandsMs());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        resignLeadership();
        closeAll();
        commands.failAll(
                ErrorCode.NOT_READY, "this broker stopped; the change may still be applied");
    }

    private void startServer() throws IOException {
        try {
            guard.open(server.division());
            server.start();
            privateFiles.restrict();
        } catch (IOException | RuntimeException e) {
            closing.set(true);
            closeAll();
            throw e;
        }
    }

    private void resignLeadership() {
        QuorumView view = quorum.view();
        if (!view.leadership().leading()) {
            return;
        }
        Optional<PeerId> successor =
                view.voters().stream()
                        .filter(voter -> !voter.id().equals(settings.self()))
                        .filter(voter ->
                                voter.silentMs().orElse(LEADERSHIP_TRANSFER_MS)
                                        < LEADERSHIP_TRANSFER_MS)
                        .max(Comparator.comparingLong(voter -> voter.matchIndex().orElse(-1)))
                        .map(QuorumMember::id);
        if (successor.isEmpty()) {
            return;
        }
        try {
            quorum.transferLeadership(successor.get())
                    .get(LEADERSHIP_TRANSFER_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "the controller role was not transferred to {}: {}",
                    successor.get(),
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeAll() {
        watch.close();
        snapshots.close();
        server.close();
        guard.close();
        privateFiles.close();
        commands.close();
        barriers.close();
        lines.close();
        proposals.close("this broker is stopping");
        events.close();
        try {
            port.close();
        } catch (IOException e) {
            LOG.warn("closing the Raft port {} failed", port.address(), e);
        }
    }

    private void reportFatal(Throwable cause) {
        if (fatalReported.compareAndSet(false, true)) {
            fatal.accept(cause);
        }
    }

    /** Receives the transport's events and requests. Not called before the server has started. */
    private final class TransportHandler implements TransportEvents, LeaderService {
        @Override
        public void leaderHeard(PeerId leader) {
            RatisInternals.takeConfiguredRole(server.division());
            contact.heard();
            watch.heard();
        }

        @Override
        public void leaderHungUp(PeerId leader) {
            connectionLost(leader);
        }

        void connectionLost(PeerId peer) {
            if (!closing.get()) {
                events.connectionLost(peer);
                watch.hungUp(peer);
            }
        }

        @Override
        public QuorumReply submit(ForwardedCommands forwarded) {
            return rpcService.submit(forwarded);
        }

        @Override
        public QuorumReply catchUp(int timeoutMs) {
            return rpcService.catchUp(timeoutMs);
        }

        @Override
        public QuorumReply whoLeads() {
            return rpcService.whoLeads();
        }

        @Override
        public QuorumReply whoIs(String nodeId) {
            return rpcService.whoIs(nodeId);
        }

        @Override
        public boolean mayReturn(PeerId peer) {
            return rpcService.mayReturn(peer);
        }
    }

    /** Receives the state machine's events. Not called before the server has started. */
    private final class StateMachineEvents implements MetadataStateMachine.Events {
        void overruled(OverruledException cause) {
            if (unwritable.complete(cause)) {
                LOG.error("in {}, {}", settings.directory(), cause.getMessage());
            }
        }

        @Override
        public void committed(TermIndex entry) {
            applying = true;
            guard.committed(entry);
            // Notify the followers now, so that they apply a large command in parallel.
            if (server.info().isLeader()) {
                followers.tellCommitted(entry.getIndex());
            }
        }

        @Override
        public void applied(MetadataImage next) {
            if (image.level() > 0 && next.level() > image.level()) {
                // On restart, only the snapshot's metadata version is known until a leader is
                // heard.
                snapshots.due();
            }
            image = next;
            images.accept(next);
        }

        @Override
        public void commandApplied(ClientInvocationId invocation, CommandResult result) {
            if (invocation.getClientId().equals(server.client())) {
                commands.applied(invocation.getLongId(), result);
            }
        }

        @Override
        public void advanced(TermIndex to) {
            applying = false;
            applied.advance(to.getIndex());
            commands.termApplied(to.getTerm());
            privateFiles.restrictSoon();
        }

        @Override
        public void skipped(TermIndex to) {
            commands.skipped(to.getTerm());
            privateFiles.restrictSoon();
            applied.advance(to.getIndex());
        }

        @Override
        public Optional<Proposal> proposalOf(RaftClientRequest request) {
            return proposals.of(request);
        }

        @Override
        public long term() {
            return server.info().getCurrentTerm();
        }

        @Override
        public void comparisonDue(MetadataCommand.CompareImage comparison) {
            if (server.info().isLeader()) {
                // Use another thread, because proposing a command may wait for the apply thread.
                Thread.startVirtualThread(() -> submit(comparison));
            }
        }

        @Override
        public void snapshotDue() {
            snapshots.due();
        }

        @Override
        public void leadershipChanged() {
            events.look();
        }

        @Override
        public void leaderReady() {
            contact.led(server.info().getCurrentTerm());
            leaderReady.complete(null);
            events.look();
        }

        @Override
        public void logFailed(Throwable cause) {
            proposals.logFailed(cause);
            if (unwritable.complete(cause)) {
                LOG.error("in {}, {}", settings.directory(), RatisErrors.sentence(cause), cause);
            }
        }

        @Override
        public void broken(Throwable cause) {
            commands.failAll(
                    ErrorCode.UNKNOWN_SERVER_ERROR, "the metadata log of this broker has failed");
            reportFatal(cause);
        }

        @Override
        public void removed() {
            removed.complete(null);
            commands.failAll(ErrorCode.NOT_READY, "this broker was removed from the cluster");
            events.removed();
        }

        /**
         * Ratis reports a removal from the quorum only after the close, so this waits for that
         * report before it treats the close as a failure.
         */
        @Override
        public void closed() {
            if (!closing.get()) {
                removed.copy()
                        .orTimeout(REMOVAL_MS, TimeUnit.MILLISECONDS)
                        .exceptionally(timeout -> {
                            closedUnexpectedly();
                            return null;
                        });
            }
        }

        private void closedUnexpectedly() {
            if (!closing.get()) {
                reportFatal(
                        new IllegalStateException(
                                "the metadata log in %s was closed unexpectedly"
                                        .formatted(settings.directory())));
            }
        }
    }
}
