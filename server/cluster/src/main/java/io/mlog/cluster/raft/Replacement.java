package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.util.Optional;

/**
 * Finds out whether this node came back with a directory that was replaced by another one
 * meanwhile. Nobody sends the log to such a directory, so it would wait for ever. Any thread;
 * blocks.
 */
final class Replacement {
    private static final int ASK_MS = 1000;

    private final RaftSettings settings;
    private final RatisServer server;
    private final QuorumClient client;

    Replacement(RaftSettings settings, RatisServer server, QuorumClient client) {
        this.settings = settings;
        this.server = server;
        this.client = client;
    }

    /** Why this node cannot catch up, as the leader knows; empty when it may. */
    Optional<MlogException> refusal(PeerId leader) {
        if (server.info().getLeaderId() != null) {
            return Optional.empty(); // The leader sends it the log.
        }
        PeerId self = settings.self();
        try {
            return client.whoIs(leader, self.nodeId(), ASK_MS)
                            instanceof QuorumReply.Known(var peer)
                    ? peer.filter(known -> !known.equals(self))
                            .map(known -> mayReturn(leader) ? mustRegister() : replacedBy(known))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // An earlier build does not know the question.
        }
    }

    private boolean mayReturn(PeerId leader) {
        try {
            return client.mayReturn(leader, settings.self(), ASK_MS);
        } catch (IOException e) {
            return false;
        }
    }

    private MlogException mustRegister() {
        return new MlogException(
                ErrorCode.BROKER_ID_NOT_REGISTERED,
                settings.self()
                        + " was replaced, and receives the metadata only after it has registered again");
    }

    private MlogException replacedBy(PeerId known) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "%s is an outdated copy: it belongs to %s, but cluster %s knows that node as %s; start the broker with its current --data-dir, or with an empty one to rejoin as after a disk replacement"
                        .formatted(
                                settings.directory(),
                                settings.self(),
                                settings.clusterId(),
                                known));
    }
}
