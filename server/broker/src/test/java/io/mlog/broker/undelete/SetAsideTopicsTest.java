package io.mlog.broker.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.broker.disk.OneOfThreeBrokers;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.KeptReplica.Kind;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Data that was set aside is listed as topics, which can be adopted or discarded. */
final class SetAsideTopicsTest extends OneOfThreeBrokers {
    private static final TopicId FOREIGN = new TopicId(5, 5);

    @Test
    void thePartitionsOfAnUnknownTopicKeepOneIdUntilTheyComeBack() throws IOException {
        unknownTopic();
        List<KeptReplica> listed = topics().overview();
        TopicId id = listed.getFirst().id();
        assertThat(listed)
                .extracting(KeptReplica::id, KeptReplica::topic, KeptReplica::kind)
                .containsExactly(
                        tuple(id, "foreign", Kind.UNKNOWN), tuple(id, "foreign", Kind.UNKNOWN));
        assertThat(listed).allMatch(each -> each.bytes() > 0);

        topics().prepare(id);
        restart();
        topics().prepare(id);
        assertThat(topics().orphanDirectories()).hasSize(2);
        adopt(id);

        assertThat(hosted(new TopicPartition("back", 0)).log().logEndOffset()).isEqualTo(1);
        assertThat(hosted(new TopicPartition("back", 1)).log().logEndOffset()).isEqualTo(2);
        assertThat(topics().overview()).isEmpty();
    }

    @Test
    void truncationFilesThatRemainAfterAnUndeletionGetAnotherId() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        truncate(0, 2);
        Path diverging = truncate(1, 1);
        TopicId first = topics().overview().getFirst().id();

        topics().prepare(first);
        adopt(first);
        topics().discard(first);

        KeptReplica rest = topics().overview().getFirst();
        assertThat(rest.kind()).isEqualTo(Kind.TRUNCATED);
        assertThat(rest.id()).isNotIn(first, ORDERS_ID);
        assertThat(disk.exists(diverging)).isTrue();
        assertThat(hosted(new TopicPartition("back", 0)).log().logEndOffset()).isEqualTo(2);
    }

    @Test
    void aDiscardDeletesOnlyTheDataWithItsId() throws IOException {
        unknownTopic();
        TopicId unknown = topics().overview().getFirst().id();
        topics().prepare(unknown);
        create("orders", ORDERS_ID, List.of(List.of(1)));
        Path saved = truncate(0, 1);

        topics().discard(ORDERS_ID);
        topics().discard(unknown);

        assertThat(directory.kept().list()).isEmpty();
        assertThat(topics().overview())
                .extracting(KeptReplica::kind)
                .containsExactly(Kind.TRUNCATED);
        assertThat(disk.exists(saved)).isTrue();
    }

    @Test
    void theKeptLogOfADeletedTopicIsNotSetAside() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        append(0);
        submit(new MetadataCommand.DeleteTopic("orders", ORDERS_ID));
        act();

        topics().discard(ORDERS_ID);

        assertThat(topics().overview()).isEmpty();
        assertThat(directory.kept().list()).hasSize(1);
    }

    private SetAsideTopics topics() {
        return new SetAsideTopics(1, directory, metadata::image);
    }

    private void adopt(TopicId id) throws IOException {
        ReturnPlan plan = ReturnPlan.of(null, topics().list(Set.of(id)), Set.of());
        submit(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Adopt(id, "old", "back", plan.holders())));
        act();
    }

    private Path truncate(int epoch, int records) {
        for (int i = 0; i < records; i++) {
            append(epoch);
        }
        Path file = hosted(ORDERS).log().setAsideFrom(0);
        hosted(ORDERS).log().truncateTo(0);
        return file;
    }

    /** Partition N has N + 1 records. */
    private void unknownTopic() throws IOException {
        for (int partition = 0; partition < 2; partition++) {
            PartitionLog log =
                    directory.createLog(
                            new TopicPartition("foreign", partition),
                            FOREIGN,
                            LogConfig.DEFAULT,
                            ProducerState.NONE);
            for (int i = 0; i <= partition; i++) {
                RecordBatchBuilder builder = new RecordBatchBuilder(100, 1000);
                builder.reset(Codec.NONE);
                builder.appendValue(1, new byte[] {1}, 0, 1);
                log.append(builder.build(), 3, time.millis());
            }
            log.flush();
        }
        restart();
    }

    private void restart() throws IOException {
        restart(Crash.POWER, 10);
    }
}
