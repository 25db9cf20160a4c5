package io.mlog.records;

import java.nio.ByteBuffer;

/** Compresses batches anew, for topics that set {@code compression.type}. No state: any thread. */
public final class Recompression {
    private Recompression() {}

    /**
     * The same batches with that codec; the given ones when all have it. A batch that the codec
     * makes larger is left without compression.
     *
     * @param batches checked ones between position and limit
     * @throws io.mlog.model.MlogException UNSUPPORTED_COMPRESSION_TYPE, and as {@link Room#take}
     */
    public static ByteBuffer to(Codec codec, ByteBuffer batches, Room room) {
        if (haveAll(codec, batches)) {
            return batches;
        }
        RewrittenBatch rewritten = new RewrittenBatch(room);
        GrowingBytes all = new GrowingBytes(0, room);
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            rewritten.begin(batches, at);
            rewritten.keepAll();
            ByteBuffer built = rewritten.build(codec);
            if (BatchHeader.sizeBytes(batches, at) == batches.remaining()) {
                return built;
            }
            all.write(built);
        }
        return ByteBuffer.wrap(all.array(), 0, all.size());
    }

    private static boolean haveAll(Codec codec, ByteBuffer batches) {
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            if (BatchHeader.codecId(batches, at) != codec.id()) {
                return false;
            }
        }
        return true;
    }
}
