package io.mlog.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.producer.SavedProducer;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.WaitingFetch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class FencingRecordServiceTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition LINES = new TopicPartition("lines", 2);

    private final StandingRecords behind = new StandingRecords();
    private final FencingRecordService records = new FencingRecordService(behind);
    private final List<List<PartitionProduced>> answers = new ArrayList<>();

    @Test
    void whatWaitsForOthersIsRefusedWhenThisBrokerIsCutOff() {
        produce(Acks.ALL);
        assertThat(answers).isEmpty();
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        assertThat(answers).containsExactly(refusals("nobody is there"));
    }

    @Test
    void anAnswerThatComesLaterIsNotGivenTwice() {
        produce(Acks.ALL);
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        behind.waiting.getFirst().accept(List.of());
        assertThat(answers).hasSize(1);
    }

    @Test
    void whatWasAnsweredIsNotRefusedLater() {
        produce(Acks.ALL);
        behind.waiting.getFirst().accept(List.of());
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        assertThat(answers).containsExactly(List.of());
    }

    @Test
    void nothingIsWrittenWhileItIsCutOff() {
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        for (Acks acks : Acks.values()) {
            produce(acks);
        }
        assertThat(behind.waiting).isEmpty();
        assertThat(answers).hasSize(Acks.values().length).containsOnly(refusals("nobody is there"));
    }

    @Test
    void thePartitionsLearnThatBatchesWereRejected() {
        records.fence(Cause.METADATA, LINES::equals, "nobody is there");
        produce(Acks.ALL);
        assertThat(behind.rejected).containsExactly(ORDERS, LINES);
    }

    @Test
    void itWritesAgainOnceItHasRejoined() {
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        records.unfence(Cause.METADATA);
        produce(Acks.ALL);
        assertThat(answers).isEmpty();
        behind.waiting.getFirst().accept(List.of());
        assertThat(answers).hasSize(1);
    }

    @Test
    void itStaysCutOffUntilItHasBothBack() {
        records.fence(Cause.DISK, _ -> true, "the disk stands still");
        records.fence(Cause.METADATA, _ -> true, "nobody is there");
        records.unfence(Cause.METADATA);
        produce(Acks.ALL);
        assertThat(answers).containsExactly(refusals("the disk stands still"));
    }

    @Test
    void whatOnlyThisBrokerHasIsWrittenAndWaitedFor() {
        produce(Acks.ALL);
        records.fence(Cause.DISK, name -> name.topic().equals("elsewhere"), "ask the others");
        produce(Acks.ALL);

        assertThat(answers).isEmpty();
        assertThat(behind.waiting).hasSize(2);
    }

    private void produce(Acks acks) {
        ByteBuffer nothing = ByteBuffer.allocate(0);
        records.produce(
                new ProduceCommand(
                        acks,
                        30_000,
                        List.of(
                                new ProduceCommand.PartitionBatches(ORDERS, nothing, 1),
                                new ProduceCommand.PartitionBatches(LINES, nothing, 1))),
                answers::add);
    }

    private static List<PartitionProduced> refusals(String why) {
        return List.of(
                PartitionProduced.refused(ORDERS, ErrorCode.NOT_LEADER, why),
                PartitionProduced.refused(LINES, ErrorCode.NOT_LEADER, why));
    }

    /** Answers a request to write when the test does. */
    private static final class StandingRecords implements RecordService {
        private final List<Consumer<List<PartitionProduced>>> waiting = new ArrayList<>();
        private final List<TopicPartition> rejected = new ArrayList<>();

        @Override
        public void rejected(List<TopicPartition> partitions) {
            rejected.addAll(partitions);
        }

        @Override
        public void produce(ProduceCommand command, Consumer<List<PartitionProduced>> done) {
            waiting.add(done);
        }

        @Override
        public WaitingFetch fetch(FetchCommand command, Consumer<List<PartitionFetched>> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<OffsetFound> findOffset(
                TopicPartition partition, OffsetWanted wanted) {
            throw new UnsupportedOperationException();
        }

        @Override
        public OffsetAndEpoch endOfEpoch(
                TopicPartition partition, int currentLeaderEpoch, int leaderEpoch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<SavedProducer> producers(TopicPartition partition, int most) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Long> deleteRecords(
                TopicPartition partition, long beforeOffset, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<PartitionStatus> status(TopicPartition partition) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Integer> readerOf(
                TopicPartition partition, long offset, IntPredicate wanted) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<Integer, Long> lags() {
            throw new UnsupportedOperationException();
        }
    }
}
