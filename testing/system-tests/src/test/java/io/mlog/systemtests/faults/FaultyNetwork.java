package io.mlog.systemtests.faults;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The network between the nodes of a cluster, and between them and their clients, as a test wants
 * it. Nodes count from 1; {@link #CLIENTS} is everybody else. One thread.
 */
public final class FaultyNetwork implements AutoCloseable {
    /** Everybody who is not a node. */
    public static final int CLIENTS = 0;

    private final int nodes;
    private final ProxyPort.Callers callers;
    private final Map<Port, Link[][]> links = new EnumMap<>(Port.class);
    private final List<ProxyPort> doors = new ArrayList<>();

    /** What a node listens for on one of its ports. */
    public enum Port {
        GOSSIP,
        RAFT,
        /** Clients and followers; between two nodes it is replication that passes here. */
        CLIENT
    }

    /** A network of so many nodes without any doors. */
    FaultyNetwork(int nodes, ProxyPort.Callers callers) {
        this.nodes = nodes;
        this.callers = callers;
        for (Port port : Port.values()) {
            Link[][] between = new Link[nodes + 1][nodes + 1];
            for (Link[] from : between) {
                Arrays.setAll(from, _ -> new Link());
            }
            links.put(port, between);
        }
    }

    /** Adds a door, shut: a port of the node, where others know it and where it is. */
    void door(int node, Port port, InetSocketAddress known, InetSocketAddress own) {
        Link[][] between = between(port);
        doors.add(new ProxyPort(node, known, own, callers, (from, to) -> between[from][to]));
    }

    private Link[][] between(Port port) {
        return Objects.requireNonNull(links.get(port));
    }

    /** The node can be reached from now on, as far as links allow. */
    void open(int node) throws IOException {
        for (ProxyPort door : doors) {
            if (door.node() == node) {
                door.open();
            }
        }
    }

    /** Connections to the node are refused from now on. */
    void shut(int node) throws IOException {
        for (ProxyPort door : doors) {
            if (door.node() == node) {
                door.shut();
            }
        }
    }

    /** Nothing arrives any more, in neither direction. */
    public void cut(int one, int other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** What {@code from} sends does not arrive at {@code to} any more. */
    public void cutOneWay(int from, int to) {
        for (Port port : Port.values()) {
            cutOneWay(from, to, port);
        }
    }

    /**
     * The same on connections to one kind of port only, whichever of the two made them. All others
     * work.
     */
    public void cutOneWay(int from, int to, Port port) {
        between(port)[from][to].hold();
    }

    /** Cuts the node off from all other nodes. Clients go on reaching it. */
    public void isolate(int node) {
        for (int other = 1; other <= nodes; other++) {
            if (other != node) {
                cut(node, other);
            }
        }
    }

    /** What the two send each other arrives so much later, in either direction. */
    public void delay(int one, int other, Duration by) {
        for (Link[][] between : links.values()) {
            between[one][other].delay(by);
            between[other][one].delay(by);
        }
    }

    /**
     * Resets all connections between the two; they may connect again at once.
     *
     * @return how many there were
     */
    public int reset(int one, int other) {
        int count = 0;
        for (ProxyPort door : doors) {
            if (door.node() == one) {
                count += door.reset(caller -> caller == other);
            } else if (door.node() == other) {
                count += door.reset(caller -> caller == one);
            }
        }
        return count;
    }

    /** Everything arrives again, and what was held up now. */
    public void heal() {
        links.values().stream().flatMap(Arrays::stream).flatMap(Arrays::stream).forEach(Link::free);
    }

    @Override
    public void close() throws IOException {
        for (ProxyPort door : doors) {
            door.close();
        }
    }
}
