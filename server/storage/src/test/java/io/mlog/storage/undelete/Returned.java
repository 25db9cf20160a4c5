package io.mlog.storage.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.LogToOpen;
import io.mlog.storage.OpenedLog;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The log that a kept directory becomes when it is undeleted. */
record Returned(PartitionLog log) {
    static final PartitionName NAME =
            new PartitionName(new TopicPartition("undeleted", 0), new TopicId(9, 9));

    static Returned from(Disk disk) throws IOException {
        OpenedLog opened =
                disk.directory.openAgain(
                        new LogToOpen(
                                disk.directory.keptTransitions().bringBack(NAME),
                                disk.config,
                                ProducerState.NONE));
        assertThat(opened).isInstanceOf(OpenedLog.Ready.class);
        PartitionLog log = ((OpenedLog.Ready) opened).log();
        assertThat(log.corruptions()).isEmpty();
        return new Returned(log);
    }

    /** {@code offset=value} of every record. */
    List<String> records() throws IOException {
        List<String> all = new ArrayList<>();
        for (long offset = log.logStartOffset(); offset < log.logEndOffset(); offset++) {
            for (String record : Batches.records(log.read(offset, 1, log.logEndOffset(), true))) {
                if (record.startsWith(offset + "=")) {
                    all.add(record);
                }
            }
        }
        return all;
    }

    /** Whether a consumer of committed records skips the batch at this offset. */
    boolean isAborted(long offset, long producerId) {
        var read = log.stable().read(offset, 1, log.logEndOffset(), true, 0);
        read.records().release();
        return read.aborted().stream().anyMatch(each -> each.producerId() == producerId);
    }

    static ByteBuffer transactional(long producerId, long nowMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        builder.producer(producerId, (short) 0, 0);
        builder.transactional();
        assertThat(builder.appendValue(nowMs, new byte[] {'t'}, 0, 1)).isTrue();
        return builder.build();
    }
}
