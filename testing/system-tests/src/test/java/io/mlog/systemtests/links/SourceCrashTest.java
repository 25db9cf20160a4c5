package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kafka broker crashes twice, which raises its epochs, and returns with changed segment files.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SourceCrashTest {
    private static final long FAR_OFFSET = 5_000_000_000L;

    private ApacheKafka kafka;
    private BrokerProcess broker;
    private Site source;
    private Site target;
    private List<Site.Row> beforeTheLoss;
    private String duringTheOutage;

    @BeforeAll
    void crashTwice(@TempDir Path directory) throws Exception {
        broker = BrokerProcess.in(directory.resolve("target"));
        kafka = ApacheKafka.in(directory.resolve("kafka")).start();
        broker.start();
        source = Site.at(kafka.address());
        target = Site.at(broker.address());
        source.createTopic("live", 1);
        source.createTopic("lost", 1);
        source.createTopic(
                "epochs",
                1,
                "cleanup.policy=compact",
                "min.cleanable.dirty.ratio=0.001",
                "segment.ms=1000");
        source.createTopic(
                "tailless", 1, "cleanup.policy=compact", "min.compaction.lag.ms=3600000");
        source.createTopic("legacy", 1);
        source.createTopic("corrupt", 1);
        target.link("early", source, "live|lost");
        write("live", "lost", "epochs", "tailless");
        target.awaitCopy(source, "lost");
        byte[] firstBatch = Files.readAllBytes(segment("lost", 0));

        kafka.kill9(1);
        duringTheOutage = target.awaitOutput("link early cannot copy live-0", "why", "cluster");
        kafka.start();
        write("live", "lost", "epochs");
        target.awaitCopy(source, "lost");
        beforeTheLoss = source.read("lost", IsolationLevel.READ_UNCOMMITTED);

        broker.kill9();
        kafka.kill9(1);
        Files.write(segment("lost", 0), firstBatch);
        Files.createFile(segment("tailless", FAR_OFFSET));
        SimpleRecord old = new SimpleRecord(System.currentTimeMillis(), "old".getBytes(UTF_8));
        Files.write(
                segment("legacy", 0),
                Utils.toArray(
                        MemoryRecords.withRecords((byte) 1, Compression.gzip().build(), old, old)
                                .buffer()));
        kafka.start();
        write("live", "lost", "lost", "epochs", "epochs", "legacy", "corrupt", "corrupt");
        flipLastByte();
        new RawLog(source, "epochs").awaitCompactionOf(29);
        broker.inJvm().start();
        target.link("late", source, "epochs|tailless|legacy|corrupt");
    }

    @AfterAll
    void stop() {
        broker.close();
        kafka.close();
        source.close();
        target.close();
    }

    @Test
    void theCopyReportsAnOutageAndContinuesWithTheSourcesEpochs() throws Exception {
        assertThat(duringTheOutage).contains("does not respond");
        target.assertCopy(source, "live");
        List<RecordBatch> copied = new RawLog(target, "live").batches();
        assertThat(copied).isEqualTo(new RawLog(source, "live").batches());
        assertThat(copied)
                .extracting(RecordBatch::partitionLeaderEpoch)
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    @Test
    void aSourceThatLostItsTailAndGrewAgainStopsThePartitionUntilARecopy() throws Exception {
        String finding = "lost-0, and this cluster may have the only copy of offsets 10 to 19";
        target.awaitOutput(finding, "why", "cluster");
        RecordBatch tail = new RawLog(target, "lost").batches().getLast();

        assertThat(target.mlog("link", "resume", "early").ok().out())
                .contains("restart the stopped partitions of 1 topic");
        target.awaitOutput(
                "lost-0: move the records from offset 10", "link", "recopy", "early", "--dry-run");
        assertThat(target.mlog("link", "recopy", "early").err()).contains("add --yes");
        assertThat(target.read("lost", IsolationLevel.READ_UNCOMMITTED)).isEqualTo(beforeTheLoss);

        target.mlog("link", "recopy", "early", "--yes").ok();
        target.assertCopy(source, "lost");
        List<RecordBatch> saved = new ArrayList<>();
        for (Path file : Folders.files(broker.dataDir())) {
            if (file.toString().matches(".*/lost-0/.*-cut-.*\\.log")) {
                MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                        .batches()
                        .forEach(saved::add);
            }
        }
        assertThat(saved).containsExactly(tail);
        assertThat(target.mlog("link", "recopy", "early", "--yes").ok().out())
                .contains("no selected partition");
    }

    @Test
    void aHoleAcrossThreeEpochsKeepsTheEndOfEach() throws Exception {
        target.assertCopy(source, "epochs");
        RawLog original = new RawLog(source, "epochs");
        int last = original.batches().getLast().partitionLeaderEpoch();
        assertThat(new RawLog(target, "epochs").epochEndsBelow(last))
                .contains(10L, 20L)
                .isEqualTo(original.epochEndsBelow(last));
    }

    @Test
    void aHoleAtTheEndIsCopiedAlthoughKafkaReturnsNoBatchForIt() throws Exception {
        target.awaitCopy(source, "tailless");
        assertThat(target.ends("tailless")).containsValue(FAR_OFFSET);
        write("tailless");
        target.assertCopy(source, "tailless");
    }

    @Test
    void anOldMessageFormatOnACurrentKafkaIsConverted() throws Exception {
        assertThat(new RawLog(source, "legacy").batches().getFirst().magic()).isOne();
        target.assertCopy(source, "legacy");
    }

    @Test
    void aCorruptBatchStopsThePartitionAfterTheIntactOnesUntilItIsResumed() throws Exception {
        target.awaitOutput("link late has stopped copying: corrupt-0", "why", "cluster");
        assertThat(target.ends("corrupt")).containsValue(10L);

        flipLastByte();
        assertThat(target.mlog("link", "resume", "late").ok().out())
                .contains("restart the stopped partitions of 1 topic");
        target.assertCopy(source, "corrupt");
    }

    private void flipLastByte() throws IOException {
        byte[] bytes = Files.readAllBytes(segment("corrupt", 0));
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment("corrupt", 0), bytes, StandardOpenOption.WRITE);
    }

    private void write(String... topics) throws Exception {
        for (String topic : topics) {
            new RawLog(source, topic).writeBatch("none", 10);
        }
    }

    private Path segment(String topic, long baseOffset) {
        return kafka.dataDir(1).resolve("%s-0/%020d.log".formatted(topic, baseOffset));
    }
}
