package io.mlog.kafka.api;

import io.mlog.records.RecordsSlice;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** Records of a log as a field of a response message; only {@link FrameWriter} writes them. */
public record SliceRecords(RecordsSlice slice) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return slice.sizeBytes();
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("a slice is sent by the listener, not by Kafka's Send");
    }
}
