package org.apache.kafka.storage.internals.log;

import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.storage.log.FetchIsolation;

/** Stands in for Kafka's log, so that the coordinator's own loader reads records from memory. */
public record UnifiedLog(List<SimpleRecord> records) {
    public long logStartOffset() {
        return 0;
    }

    public FetchDataInfo read(
            long offset, int maxBytes, FetchIsolation isolation, boolean atLeastOne) {
        SimpleRecord[] rest = records.stream().skip(offset).toArray(SimpleRecord[]::new);
        return new FetchDataInfo(
                new LogOffsetMetadata(offset),
                MemoryRecords.withRecords(offset, Compression.NONE, rest));
    }
}
