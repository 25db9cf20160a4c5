package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.SECOND;
import static io.mlog.partitions.PartitionFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.FlushTicket;
import io.mlog.partitions.flush.Flusher;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.runtime.WakeUps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WakeUpsTest {
    private final List<String> events = new ArrayList<>();

    private final Flusher flusher = FlushTarget::flush;

    private void flush(String event) {
        WakeUps.handOff(
                flusher,
                new FlushTarget() {
                    @Override
                    public long flush() {
                        events.add(event);
                        return 0;
                    }

                    @Override
                    public FlushTicket ticket() {
                        return new FlushTicket();
                    }
                });
    }

    @Test
    void aWaitingFetchGetsAllPartitionsOfAProduceRequestInOneResponse(@TempDir Path root)
            throws IOException {
        try (PartitionFixture broker = new PartitionFixture(root, Durability.OS)) {
            broker.records.fetch(
                    FetchCommand.ofConsumer(
                            5000,
                            1,
                            1 << 20,
                            List.of(
                                    PartitionFetch.ofConsumer(
                                            FIRST, 0, 1 << 20, PartitionFetch.NO_EPOCH),
                                    PartitionFetch.ofConsumer(
                                            SECOND, 0, 1 << 20, PartitionFetch.NO_EPOCH))),
                    broker.fetched::add);

            broker.records.produce(
                    new ProduceCommand(
                            Acks.ALL,
                            5000,
                            List.of(
                                    new ProduceCommand.PartitionBatches(FIRST, batch("a"), 1),
                                    new ProduceCommand.PartitionBatches(SECOND, batch("b"), 1))),
                    broker.produced::addAll);

            assertThat(broker.fetched).hasSize(1);
            assertThat(broker.fetched.getFirst())
                    .hasSize(2)
                    .allMatch(each -> each.records().sizeBytes() > 0);
        }
    }

    @Test
    void flushesAreRequestedAfterTheOutermostWorkAndBeforeTheFetches() {
        WakeUps.after(() -> {
            WakeUps.fetch(() -> events.add("fetch"));
            WakeUps.after(() -> flush("flush"));
            events.add("work");
        });

        assertThat(events).containsExactly("work", "flush", "fetch");
    }

    @Test
    void aFailingWakeUpLosesNoOtherOne() {
        assertThatThrownBy(() ->
                        WakeUps.after(() -> {
                            WakeUps.fetch(() -> {
                                throw new IllegalStateException("planted");
                            });
                            WakeUps.fetch(() -> flush("flush"));
                        }))
                .hasMessage("planted");

        assertThat(events).containsExactly("flush");
    }

    @Test
    void failingWorkLosesNoWakeUpAndPostponesNoLaterOne() {
        assertThatThrownBy(() ->
                        WakeUps.after(() -> {
                            flush("postponed");
                            throw new IllegalStateException("planted");
                        }))
                .hasMessage("planted");

        flush("later");

        assertThat(events).containsExactly("postponed", "later");
    }
}
