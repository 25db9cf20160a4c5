package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.Refusals;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RefusalCountersTest {
    private final RefusalCounters counters = new RefusalCounters();
    private final ManualTimer time = new ManualTimer();
    private final Node leader = new Node(1, time);

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void eachKindIsCountedAndTheLastOneIsKeptTheLatestKindFirst() {
        counters.note(ErrorCode.DISK_FULL, "full", 10);
        counters.note(ErrorCode.NOT_ENOUGH_REPLICAS, "1 of 2", 20);
        counters.note(ErrorCode.DISK_FULL, "still full", 30);

        assertThat(counters.all())
                .containsExactly(
                        new Refusals(ErrorCode.DISK_FULL, 2, 30, "still full"),
                        new Refusals(ErrorCode.NOT_ENOUGH_REPLICAS, 1, 20, "1 of 2"));
    }

    @Test
    void whoIsSentToTheLeaderIsNotNoted() {
        counters.note(ErrorCode.NOT_LEADER, "node-2 leads", 10);

        assertThat(counters.all()).isEmpty();
    }

    @Test
    void aPartitionNotesWhatItRefusesToWriteAndToRead() {
        leader.image(1, 5, 1, 2, 1);
        leader.produce(Acks.ALL, "a");
        leader.partition
                .reader()
                .read(
                        PartitionFetch.ofConsumer(
                                leader.partition.name(), 7, 100, PartitionFetch.NO_EPOCH),
                        FetchCommand.ofConsumer(0, 0, 100, List.of()),
                        100,
                        true,
                        missed -> {},
                        null);

        assertThat(leader.partition.status().refusals())
                .extracting(Refusals::code, Refusals::count)
                .containsExactlyInAnyOrder(
                        tuple(ErrorCode.NOT_ENOUGH_REPLICAS, 1L),
                        tuple(ErrorCode.OFFSET_OUT_OF_RANGE, 1L));
    }
}
