package io.mlog.shares.delivery;

import io.mlog.records.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Some whole batches of a slice. Releasing them releases the slice. */
record PartOfSlice(RecordsSlice whole, int start, int sizeBytes) implements RecordsSlice {
    @Override
    public @Nullable FileChannel fileChannel() {
        return whole.fileChannel();
    }

    @Override
    public long filePosition() {
        return whole.filePosition() + start;
    }

    @Override
    public void read(int from, ByteBuffer target) throws IOException {
        int limit = target.limit();
        target.limit(target.position() + Math.min(target.remaining(), sizeBytes - from));
        try {
            whole.read(start + from, target);
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public void load() throws IOException {
        whole.load();
    }

    @Override
    public void release() {
        whole.release();
    }
}
