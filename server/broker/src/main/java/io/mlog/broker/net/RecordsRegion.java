package io.mlog.broker.net;

import io.mlog.records.RecordsSlice;
import io.netty.channel.DefaultFileRegion;
import java.nio.channels.FileChannel;

/**
 * Sends a slice of a segment's file to a socket by sendfile. Releases the slice when it was sent or
 * dropped, and leaves the file open, since it belongs to the segment.
 */
final class RecordsRegion extends DefaultFileRegion {
    private final RecordsSlice slice;

    RecordsRegion(RecordsSlice slice, FileChannel file) {
        super(file, slice.filePosition(), slice.sizeBytes());
        this.slice = slice;
    }

    @Override
    protected void deallocate() {
        slice.release();
    }
}
