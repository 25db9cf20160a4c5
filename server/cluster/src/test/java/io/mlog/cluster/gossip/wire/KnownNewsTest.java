package io.mlog.cluster.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.model.HostPort;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KnownNewsTest {
    private static final int SELF = 200;
    private static final MemberStatusRecord SUSPECT = record(99, Status.SUSPECT, 0);

    private long nanos;
    private final KnownNews news = new KnownNews(node(SELF), () -> nanos);

    @Test
    void aRecordGoesOnceToAFewPeersThatLackItAndToItsSubject() {
        assertThat(news.received(rumor(SUSPECT), node(2))).isPresent();

        assertThat(receivers(SUSPECT)).containsExactly(1, 3, 4, 5, 6, 7, 99);
        assertThat(receivers(SUSPECT)).isEmpty();
        assertThat(receivers(record(99, Status.ALIVE, 1))).contains(1, 2);
    }

    @Test
    void newsAboutThisNodeIsRepeatedToAll() {
        MemberStatusRecord leaving = record(SELF, Status.LEAVING, 1);

        assertThat(receivers(leaving)).hasSize(100).isEqualTo(receivers(leaving));
    }

    @Test
    void aRecordIsSentAgainAfterAFailureAndAfterAWhile() {
        assertThat(news.sends(SUSPECT, node(1))).isTrue();
        news.undelivered(SUSPECT, node(1));
        assertThat(receivers(SUSPECT)).contains(1);

        nanos += KnownNews.KEPT_NANOS;
        assertThat(receivers(SUSPECT)).hasSize(KnownNews.MOST_RELAYS + 1);
    }

    @Test
    void theLibraryHearsOnceASecondThatAMemberIsAlive() {
        MemberStatusRecord alive = record(5, Status.ALIVE, 0);
        Packet introduction = new Packet.Sync(false, List.of(alive));

        assertThat(news.received(rumor(alive), node(1))).isPresent();
        assertThat(news.received(rumor(alive), node(2))).isEmpty();
        assertThat(news.received(new Packet.Sync(true, List.of(alive, SUSPECT)), node(3)))
                .contains(new Packet.Sync(true, List.of(SUSPECT)));
        assertThat(news.received(introduction, node(5))).contains(introduction);

        nanos += KnownNews.REPEAT_NANOS;
        assertThat(news.received(rumor(alive), node(2))).isPresent();
    }

    private static Packet rumor(MemberStatusRecord record) {
        return new Packet.MembershipGossip("node-1#1", 0, "node-1#1", record);
    }

    private List<Integer> receivers(MemberStatusRecord record) {
        return IntStream.rangeClosed(1, 100)
                .filter(id -> news.sends(record, node(id)))
                .boxed()
                .toList();
    }

    private static MemberStatusRecord record(int id, Status status, int incarnation) {
        return new MemberStatusRecord(
                new BootIdentity("node-" + id, 1, node(id)), status, incarnation);
    }

    private static HostPort node(int id) {
        return new HostPort("127.0.0.1", id);
    }
}
