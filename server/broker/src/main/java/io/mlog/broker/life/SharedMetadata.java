package io.mlog.broker.life;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.model.ErrorCode;
import io.mlog.model.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The one copy of the metadata of a {@link ClusterInMemory}, the nodes that are connected to it,
 * and which of them leads. It outlives every node, so a command is committed once it is applied and
 * no majority is needed. Any thread; guarded by its monitor, under which nothing blocks.
 */
final class SharedMetadata {
    /** A connected node. It is called under the monitor, and passes the news to its own thread. */
    interface Node {
        PeerId self();

        /** There is another image or another leader. */
        void changed();

        /** Another node is not connected any more. */
        void lost(PeerId other);
    }

    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);

    /** The first one leads. */
    private final List<Node> connected = new ArrayList<>();

    private final Map<PeerId, Long> lostNanos = new HashMap<>();
    private long term = 1;

    /**
     * Connects a node, which leads when it is the only one.
     *
     * @throws IllegalStateException when a node of that name is connected
     */
    synchronized void connect(Node node) {
        String nodeId = node.self().nodeId();
        if (named(nodeId).isPresent()) {
            throw new IllegalStateException(
                    "this cluster already has a node %s: close that node first".formatted(nodeId));
        }
        connected.add(node);
        lostNanos.remove(node.self());
    }

    synchronized Optional<Node> named(String nodeId) {
        return connected.stream().filter(node -> node.self().nodeId().equals(nodeId)).findAny();
    }

    /** Takes nothing from the node any more; when it led, the next one does. Idempotent. */
    synchronized void disconnect(Node node) {
        boolean led = leads(node);
        if (connected.remove(node)) {
            lostNanos.put(node.self(), System.nanoTime());
            if (led) {
                beginTerm();
            }
            connected.forEach(other -> other.lost(node.self()));
        }
    }

    /** Lets {@code to} lead; false when it is not connected or {@code from} does not lead. */
    synchronized boolean handOver(Node from, PeerId to) {
        Optional<Node> heir = named(to.nodeId());
        if (!leads(from) || heir.isEmpty()) {
            return false;
        }
        connected.remove(heir.get());
        connected.addFirst(heir.get());
        beginTerm();
        return true;
    }

    private void beginTerm() {
        term++;
        connected.forEach(Node::changed);
    }

    private boolean leads(Node node) {
        return connected.indexOf(node) == 0;
    }

    synchronized QuorumLeadership leadershipFor(Node node) {
        return new QuorumLeadership(
                term, connected.stream().findFirst().map(Node::self), leads(node));
    }

    /** A node that is not connected gets a refusal: after a failure it would ask again. */
    synchronized CommandResult apply(
            Node from, MetadataCommand command, CommandAdmission admission) {
        if (!connected.contains(from)) {
            return new CommandResult.Refused(
                    ErrorCode.NOT_READY, from.self().nodeId() + " is isolated from the controller");
        }
        MetadataImage before = machine.image();
        long index = before.appliedIndex() + 1;
        if (CommandAdmission.appliesTo(command)) {
            MetadataImage after = MetadataMachine.step(before, index, command).image();
            Optional<CommandResult.Refused> rejection = admission.rejection(command, before, after);
            if (rejection.isPresent()) {
                return rejection.get();
            }
        }
        CommandResult result = machine.apply(index, command);
        connected.forEach(Node::changed);
        return result;
    }

    synchronized MetadataImage image() {
        return machine.image();
    }

    /** For how long the peer has been away; 0 while it is connected. */
    synchronized long silentMs(PeerId peer) {
        long now = System.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(now - lostNanos.getOrDefault(peer, now));
    }
}
