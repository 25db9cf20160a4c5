package io.mlog.cluster.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

/** The leader's log begins with entry 0; the follower has what was sent to it. */
class CommitNewsTest {
    private long logEnd;
    private int heartbeats;
    private final CommitNews news = new CommitNews(() -> logEnd, () -> heartbeats++);

    @Test
    void whoHasReceivedEverythingIsToldByAHeartbeat() {
        logEnd = 5;
        news.sending(request(0, 5, -1));

        news.committed(4);

        assertThat(heartbeats).isEqualTo(1);
    }

    @Test
    void whatIsCommittedWhileARequestIsMadeIsToldToo() {
        logEnd = 5;
        AppendEntriesRequestProto made = request(0, 5, -1);
        news.committed(4);
        assertThat(heartbeats).as("before it is sent").isZero();

        news.sending(made);

        assertThat(heartbeats).isEqualTo(1);
    }

    @Test
    void entriesThatWaitCarryTheNewsAndNoHeartbeatGoesBeforeThem() {
        logEnd = 5;
        news.sending(request(0, 5, -1));
        logEnd = 9;

        for (int index = 4; index < 8; index++) {
            news.committed(index);
        }
        assertThat(heartbeats).isZero();

        news.sending(request(5, 4, 7));
        assertThat(heartbeats).isZero();
    }

    @Test
    void whoKnowsIsNotToldAgain() {
        logEnd = 5;
        news.sending(request(0, 5, -1));
        news.committed(4);

        news.sending(request(5, 0, 4));
        news.committed(4);

        assertThat(heartbeats).isEqualTo(1);
    }

    private static AppendEntriesRequestProto request(long first, int entries, long commit) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setLeaderCommit(commit);
        if (first > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(first - 1));
        }
        LongStream.range(first, first + entries)
                .forEach(index ->
                        request.addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(index)));
        return request.build();
    }
}
