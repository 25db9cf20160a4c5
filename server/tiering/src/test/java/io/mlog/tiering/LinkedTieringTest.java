package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.replication.PartitionView;
import io.mlog.model.HostPort;
import io.mlog.partitions.LinkPosition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The remote log of a topic that follows a cluster link. */
final class LinkedTieringTest {
    private static final long HOUR_MS = 3_600_000;

    private final TieredPartition broker;
    private final byte[] common;
    private final byte[] tail;

    /** Both records are only in the remote store when the link adopts the topic. */
    LinkedTieringTest() throws IOException {
        broker = new TieredPartition(Map.of("retention.ms", Long.toString(HOUR_MS)));
        common = broker.produce(100);
        tail = broker.produce(200);
        broker.uploadAndDropLocally();
        assertThat(broker.partition.log().logStartOffset()).isEqualTo(2);
        broker.afterApply = this::followMetadata;
        change(
                new LinkStep.Create(
                        new Link(
                                "back",
                                "other",
                                true,
                                List.of(new HostPort("127.0.0.1", 2)),
                                Map.of(),
                                Link.Secrets.NONE,
                                List.of(),
                                List.of(),
                                Link.UNLIMITED,
                                false)));
        change(new LinkStep.AdoptTopic("back", TOPIC, 7));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void aTruncationSavesTheRemoteTailAndReplacesTheRemoteLog() throws IOException {
        assertThat(broker.read(1, 1)).as("now cached").isEqualTo(tail);
        truncateAt(1);

        assertThat(savedTail()).isEqualTo(tail);
        assertThat(broker.remote().end()).isZero();
        assertThat(broker.partition.linked().append(position(), ByteBuffer.wrap(common))).isTrue();
        byte[] other = copyNext();
        broker.uploadAndDropLocally();
        broker.pass(4 * TieredPartition.DELETE_DELAY_MS);

        assertThat(broker.partition.log().logStartOffset()).isEqualTo(2);
        assertThat(broker.read(0, 1)).isEqualTo(common);
        assertThat(broker.read(1, 1)).isEqualTo(other);
        assertThat(broker.objects(".data")).hasSize(1);
    }

    @Test
    void theRemoteLogStaysWhileItsTailCannotBeRead() throws IOException {
        broker.storeIsDown = true;
        truncateAt(1);
        assertThat(broker.remote().end()).isEqualTo(2);
        assertThat(broker.partition.linked().truncationProblem()).isPresent();

        broker.storeIsDown = false;
        broker.pass(5000);
        assertThat(position().copying()).isTrue();
        assertThat(savedTail()).isEqualTo(tail);
    }

    @Test
    void onlyTheSourcesLogStartDeletesRemoteRecords() {
        broker.clockErrorMs = 2 * HOUR_MS;
        broker.pass(2000);
        assertThat(position().logStartOffset()).isZero();

        broker.partition.linked().sourceStartsAt(position(), 1);
        broker.pass(2000);
        assertThat(broker.remote().start()).isOne();
    }

    @Test
    void theCollectorKeepsTheObjectsOfATopicThatIsDeletedAndLinkedAgain() throws IOException {
        // The backup of this moment becomes the horizon only after the new uploads.
        broker.pass(TieredPartition.DELETE_DELAY_MS * 3 / 5);
        Map<String, String> configs = broker.image().topic(TOPIC).orElseThrow().configs();
        broker.apply(new MetadataCommand.DeleteTopic("orders", TOPIC));
        broker.apply(StoredCluster.expiryOf(TOPIC));
        broker.apply(new MetadataCommand.ChangeKept(new KeptStep.Confirm(1, List.of(TOPIC))));
        change(new LinkStep.AddTopic("back", "orders", TOPIC, 1, configs, 9));
        // The fixture keeps its log, which therefore continues at offset 2.
        byte[] first = copyNext();
        broker.uploadAndDropLocally();
        copyNext();
        broker.uploadAndDropLocally();
        broker.pass(4 * TieredPartition.DELETE_DELAY_MS);

        assertThat(broker.read(2, 1)).isEqualTo(first);
        assertThat(broker.objects(".data")).hasSize(2);
    }

    private void truncateAt(long offset) {
        change(new LinkStep.Recopy(TOPIC, Map.of(0, new LinkedTopic.Truncation(offset, offset))));
        broker.pass(1000);
    }

    private byte[] copyNext() {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1024);
        builder.append(broker.timer.millis(), null, null, List.of());
        ByteBuffer batch = builder.build();
        BatchHeader.assign(batch, 0, position().logEndOffset(), 7);
        assertThat(broker.partition.linked().append(position(), batch)).isTrue();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        return bytes;
    }

    private LinkPosition position() {
        return broker.partition.linked().position().orElseThrow();
    }

    private byte[] savedTail() throws IOException {
        Path path = Path.of("/data/orders-0/00000000000000000001-cut-1.log");
        try (StoreFile file = broker.files.open(path, FileStore.Open.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.array();
        }
    }

    private void change(LinkStep step) {
        assertThat(broker.apply(new MetadataCommand.ChangeLink(step)))
                .isNotInstanceOf(CommandResult.Refused.class);
    }

    private void followMetadata() {
        MetadataImage image = broker.image();
        image.partition(TieredPartition.NAME)
                .map(PartitionImage::leaderEpoch)
                .ifPresent(epoch ->
                        broker.partition.apply(
                                new PartitionView(
                                        1,
                                        epoch,
                                        epoch,
                                        List.of(1),
                                        List.of(1),
                                        List.of(),
                                        1,
                                        Map.of(1, 10L),
                                        image.links().view(TOPIC, 0))));
    }
}
