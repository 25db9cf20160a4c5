package io.mlog.cluster.gossip;

import static io.mlog.fixtures.Await.eventually;

import io.mlog.model.HostPort;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("looks for threads of gossip in the whole process")
class GossipShutdownTest {
    @Test
    void nothingIsLeftOfAMembershipThatWasClosed() throws Exception {
        Gossiper first = Gossiper.start("node-1");
        Gossiper second = Gossiper.start("node-2", first);
        HostPort address = first.address();
        first.awaitMembers(second);
        second.awaitMembers(first);
        CompletableFuture<Void> leaving = second.membership.leave();
        first.vanish();
        first.vanish();
        leaving.get(30, TimeUnit.SECONDS);
        second.vanish();
        eventually(
                () -> "no thread of gossip among " + Thread.getAllStackTraces().keySet(),
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .map(Thread::getName)
                                .noneMatch(GossipShutdownTest::isOfGossip));
        Gossiper.of("node-1").at(address).start().vanish();
    }

    private static boolean isOfGossip(String thread) {
        return Stream.of("mlog-gossip", "sc-cluster", "parallel", "boundedElastic", "single")
                .anyMatch(thread::startsWith);
    }
}
