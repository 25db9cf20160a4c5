package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.cluster.raft.rpc.RaftIds;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/**
 * Finds the Raft leader. It uses the leader that Ratis knows, and otherwise a hint from other
 * nodes. A node queries its peers for that hint if it is not a member, or has not heard from a
 * leader. Thread-safe.
 */
final class LeaderLocator {
    private static final int QUERY_TIMEOUT_MS = 500;

    /** The result of a lookup, which determines where commands are sent. */
    sealed interface Found {
        /** This node is the leader. */
        record Here(long term) implements Found {}

        /** Another node is the leader. */
        record There(PeerId peer, long term) implements Found {}

        /** No leader is known. */
        record Nobody() implements Found {}
    }

    private final PeerId self;
    private final RatisServer server;
    private final QuorumClient client;
    private final PeerLines lines;
    private final AtomicReference<Optional<Found.There>> hint =
            new AtomicReference<>(Optional.empty());
    private final AtomicBoolean querying = new AtomicBoolean();

    LeaderLocator(PeerId self, RatisServer server, QuorumClient client, PeerLines lines) {
        this.self = self;
        this.server = server;
        this.client = client;
        this.lines = lines;
    }

    Found find() {
        DivisionInfo info = server.info();
        long term = info.getCurrentTerm();
        RaftPeerId leader = info.getLeaderId();
        if (leader == null) {
            return hint.get()
                    .filter(there -> there.term() >= term)
                    .<Found>map(there -> there)
                    .orElseGet(Found.Nobody::new);
        }
        if (!leader.equals(server.id())) {
            return new Found.There(RaftIds.of(leader), term);
        }
        return info.isLeader() ? new Found.Here(term) : new Found.Nobody();
    }

    /** Returns this node's view of the term and the leader, as a response to other nodes. */
    QuorumReply.Leads currentLeader() {
        DivisionInfo info = server.info();
        return new QuorumReply.Leads(
                info.getCurrentTerm(),
                Optional.ofNullable(info.getLeaderId())
                        .map(RaftIds::of)
                        .flatMap(leader ->
                                lines.addressOf(leader)
                                        .map(address -> new QuorumReply.Leader(leader, address))));
    }

    /**
     * Stores the leader that another node has reported. A report that names this node is ignored.
     * Peers may still name this node, even with a data directory that it has lost.
     */
    void learn(QuorumReply.Leads reported) {
        reported.leader()
                .filter(leader -> !leader.peer().nodeId().equals(self.nodeId()))
                .ifPresent(leader -> {
                    lines.remember(leader.peer(), leader.address());
                    Found.There there = new Found.There(leader.peer(), reported.term());
                    hint.accumulateAndGet(Optional.of(there), LeaderLocator::later);
                });
    }

    /** Discards the hint, because it was wrong or is outdated. */
    void forget(Found.There there) {
        hint.compareAndSet(Optional.of(there), Optional.empty());
    }

    /**
     * Queries the known peers for the leader in the background, unless a query is already running.
     */
    void discover() {
        if (querying.compareAndSet(false, true)) {
            Thread.ofVirtual().name("raft-ask").start(this::queryPeers);
        }
    }

    /** Queries the known leader in the background, unless a query is already running. */
    void callLeader() {
        if (find() instanceof Found.There there && querying.compareAndSet(false, true)) {
            Thread.ofVirtual()
                    .name("raft-call-leader")
                    .start(() -> {
                        try {
                            query(there.peer());
                        } finally {
                            querying.set(false);
                        }
                    });
        }
    }

    private void queryPeers() {
        try {
            for (PeerId peer : lines.known().keySet()) {
                if (!peer.equals(self) && find() instanceof Found.Nobody) {
                    query(peer);
                }
            }
        } finally {
            querying.set(false);
        }
    }

    private void query(PeerId peer) {
        try {
            if (client.whoLeads(peer, QUERY_TIMEOUT_MS) instanceof QuorumReply.Leads reported) {
                learn(reported);
            }
        } catch (IOException e) {
            // This peer did not respond, but another peer may know the leader.
        }
    }

    private static Optional<Found.There> later(
            Optional<Found.There> known, Optional<Found.There> reported) {
        return known.isEmpty() || known.get().term() <= reported.get().term() ? reported : known;
    }
}
