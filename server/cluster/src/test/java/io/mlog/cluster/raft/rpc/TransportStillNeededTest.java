package io.mlog.cluster.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.PeerProxyMap;
import org.junit.jupiter.api.Test;

/** Whether {@link SocketRpcType} is still needed. All of Ratis' transports have that map. */
class TransportStillNeededTest {
    @Test
    void aPeerThatHasMovedIsLookedForWhereItWas() throws Exception {
        RaftPeer before = RaftPeer.newBuilder().setId("b").setAddress("before:1").build();
        RaftPeer after = RaftPeer.newBuilder().setId("b").setAddress("after:1").build();
        List<String> called = new ArrayList<>();
        try (PeerProxyMap<Closeable> connections =
                new PeerProxyMap<>(
                        "connections",
                        peer -> {
                            called.add(peer.getAddress());
                            return () -> {};
                        })) {
            connections.addRaftPeers(List.of(before));
            connections.getProxy(before.getId());
            connections.addRaftPeers(List.of(after));
            connections.resetProxy(before.getId()); // As after a failed call.
            connections.getProxy(before.getId());
        }

        assertThat(called)
                .as(
                        "Ratis' transports follow a peer that has moved itself: "
                                + "SocketRpcType has lost its first reason")
                .containsExactly("before:1", "before:1");
    }
}
