package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.CommandOutcome;
import io.mlog.cluster.raft.rpc.ForwardedCommands;
import io.mlog.cluster.raft.rpc.LeaderService;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.server.DivisionInfo;

/**
 * Handles requests from other nodes. It accepts their commands while this node is the Raft leader,
 * and otherwise reports which node is.
 */
final class LeaderRpcService implements LeaderService {
    private static final int MAX_WAIT_MS = 60_000;
    private static final int MAX_RESULT_BYTES = 2 << 20;
    private static final int MAX_CLIENTS = 1000;

    private final RatisServer server;
    private final LeaderLocator leaders;
    private final Proposals proposals;
    private final QuorumCheck contact;
    private final Supplier<MetadataImage> image;

    /**
     * The highest call ID of each sender, least recently active sender first. Guarded by its own
     * monitor.
     */
    private final Map<UUID, Long> lastCalls = new LinkedHashMap<>();

    LeaderRpcService(
            RatisServer server,
            LeaderLocator leaders,
            Proposals proposals,
            QuorumCheck contact,
            Supplier<MetadataImage> image) {
        this.server = server;
        this.leaders = leaders;
        this.proposals = proposals;
        this.contact = contact;
        this.image = image;
    }

    @Override
    public QuorumReply submit(ForwardedCommands commands) {
        DivisionInfo info = server.info();
        if (!info.isLeader() || info.getCurrentTerm() != commands.term()) {
            return leaders.currentLeader();
        }
        if (!info.isLeaderReady()) {
            return new QuorumReply.TryLater(server.id() + " has only just become the controller");
        }
        ClientId client = ClientId.valueOf(commands.client());
        List<Proposal> proposed = new ArrayList<>(commands.commands().size());
        for (ForwardedCommands.Command each : commands.commands()) {
            proposed.add(
                    isNew(commands.client(), each.callId())
                            ? proposals.propose(
                                    ClientInvocationId.valueOf(client, each.callId()),
                                    commands.term(),
                                    each.bytes())
                            : Proposal.duplicate());
        }
        return new QuorumReply.Outcomes(outcomes(proposed, commands.timeoutMs()));
    }

    /**
     * Records the call, and returns false if it was already received, perhaps over a connection
     * that then failed.
     */
    private boolean isNew(UUID client, long callId) {
        synchronized (lastCalls) {
            Long last = lastCalls.remove(client);
            lastCalls.put(client, last == null ? callId : Math.max(last, callId));
            if (lastCalls.size() > MAX_CLIENTS) {
                lastCalls.remove(lastCalls.keySet().iterator().next());
            }
            return last == null || last < callId;
        }
    }

    @Override
    public QuorumReply catchUp(int timeoutMs) {
        try {
            return new QuorumReply.Committed(
                    contact.committed().get(bounded(timeoutMs), TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            return leaders.currentLeader();
        } catch (TimeoutException e) {
            return new QuorumReply.TryLater(
                    "no majority confirmed that " + server.id() + " is the controller");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new QuorumReply.TryLater(server.id() + " is stopping");
        }
    }

    @Override
    public QuorumReply whoLeads() {
        return leaders.currentLeader();
    }

    @Override
    public QuorumReply whoIs(String nodeId) {
        return server.info().isLeaderReady()
                ? new QuorumReply.Known(
                        image.get()
                                .broker(nodeId)
                                .map(broker ->
                                        new PeerId(broker.nodeId(), broker.acceptedDirectory())))
                : leaders.currentLeader();
    }

    @Override
    public boolean mayReturn(PeerId peer) {
        return image.get().needs(peer);
    }

    private static List<CommandOutcome> outcomes(List<Proposal> proposed, int timeoutMs) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(bounded(timeoutMs));
        List<CommandOutcome> outcomes = new ArrayList<>(proposed.size());
        int bytes = 0;
        for (Proposal each : proposed) {
            CommandOutcome outcome = outcome(each, deadlineNanos - System.nanoTime());
            if (outcome instanceof CommandOutcome.Applied(long index, var result)) {
                bytes += result.size();
                if (bytes > MAX_RESULT_BYTES) {
                    outcome = new CommandOutcome.Unknown("the results are too large to return");
                }
            }
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private static CommandOutcome outcome(Proposal proposal, long waitNanos) {
        try {
            return Proposal.toOutcome(
                    proposal.settled().get(Math.max(0, waitNanos), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return new CommandOutcome.Unknown("not committed in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new CommandOutcome.Unknown("the controller is stopping");
        }
    }

    private static int bounded(int timeoutMs) {
        return Math.clamp(timeoutMs, 1, MAX_WAIT_MS);
    }
}
