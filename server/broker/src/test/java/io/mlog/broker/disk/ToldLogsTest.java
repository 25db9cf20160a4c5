package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.topics.DamagedLeads;
import io.mlog.broker.topics.LogReports;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ReplicaLog;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a broker tells of its logs, where nobody leads and where one cannot be used. */
class ToldLogsTest extends OneOfThreeBrokers {
    @Test
    void whereNobodyLeadsItTellsWhatItsLogHolds() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2, 3)));
        append(0);
        append(0);
        for (int id = 1; id <= 3; id++) {
            register(id, 10L * id + 1);
        }
        restart(Crash.PROCESS, 11);
        time.pass(10);
        assertThat(decided().logs()).isEmpty();

        unfence(1, 11, List.of());
        act();
        time.pass(10);

        assertThat(decided().hasLeader()).isFalse();
        assertThat(decided().logs()).containsExactly(new ReplicaLog(1, 0, 0, 2, 0));
    }

    @Test
    void nobodyCountsOnACopyThatCannotBeOpened() {
        disk.faults().failForces(file -> true);
        create("orders", ORDERS_ID, List.of(List.of(1, 2, 3)));
        assertThat(decided().leader()).isOne();

        time.pass(10);

        assertThat(decided().leader()).isEqualTo(2);
        assertThat(decided().lastSet()).containsExactly(2, 3);
    }

    @Test
    void aLogThatGoesOfflineLaterIsNotCountedOnEither() {
        create("orders", ORDERS_ID, List.of(List.of(2, 1, 3)));
        LogReports reports = new LogReports(new IsrMember(1, 10), metadata, time);
        disk.faults().failForces(file -> true);
        append(0);
        assertThatThrownBy(() -> hosted(ORDERS).log().flush()).isInstanceOf(MlogException.class);

        reports.lookAtUnsound(metadata.image(), hosted);
        time.pass(10);

        assertThat(decided().lastSet()).containsExactly(2, 3);
    }

    /** It would say so by itself only if another one had everything that can be copied. */
    @Test
    void whoLeadsAloneWithADamagedLogGivesWayWhenAnOperatorSaysSo() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2, 3)));
        append(0);
        append(0);
        hosted(ORDERS).log().roll();
        LogReports reports = new LogReports(new IsrMember(1, 10), metadata, time);
        DamagedLeads damaged = new DamagedLeads(new IsrMember(1, 10), metadata, hosted, time);
        damaged.giveUp(List.of(ORDERS)).join();
        assertThat(decided().leader()).as("nothing is wrong with it").isOne();
        leadsAlone();
        disk.flipBit(directory.root().resolve("orders-0/" + "0".repeat(20) + ".log"), 40, 2);
        hosted(ORDERS).log().scrub(1 << 20);

        CompletableFuture<Void> given = damaged.giveUp(List.of(ORDERS));

        act();
        reports.lookAtUnsound(metadata.image(), hosted);
        time.pass(10);
        assertThat(decided().hasLeader()).isFalse();
        assertThat(decided().logs()).noneMatch(ReplicaLog::usable);
        assertThat(given).as("the others have not told what they have").isNotDone();
        tell(2, 1);
        tell(3, 2);
        time.pass(100);
        assertThat(given).isCompleted();
        submit(
                new MetadataCommand.ElectLeaders(
                        MetadataCommand.Election.UNCLEAN, List.of(ORDERS), 1));
        assertThat(decided().leader()).isEqualTo(3);
    }

    private void leadsAlone() {
        submit(
                new MetadataCommand.ChangePartitions(
                        1,
                        10,
                        List.of(
                                new MetadataCommand.IsrChange(
                                        new TopicIdPartition(ORDERS_ID, 0),
                                        new IsrProposal(
                                                decided().leaderEpoch(),
                                                decided().partitionEpoch(),
                                                List.of(new IsrMember(1, 10)))))));
        act();
    }

    private void tell(int broker, long endOffset) {
        submit(
                new MetadataCommand.ReportLogs(
                        broker,
                        10L * broker,
                        List.of(
                                new MetadataCommand.LogReport(
                                        new TopicIdPartition(ORDERS_ID, 0),
                                        decided().leaderEpoch(),
                                        0,
                                        0,
                                        endOffset,
                                        0))));
    }
}
