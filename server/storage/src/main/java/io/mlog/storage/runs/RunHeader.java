package io.mlog.storage.runs;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The first bytes of a run: a {@link CheckedFile}, which has the format version, with this body.
 *
 * <pre>
 * size field
 *   16 topic ID
 *    4 partition
 *    8 definition of the scheme
 *    8 seed of the scheme
 *    8 start offset
 *    8 end offset
 *    4 leader epoch of the last offset
 *    1 1 if the range is decided, else 0
 *    8 cleaner offset
 *    8 delete horizon of the cleaner offset
 *    8 number of entries
 * </pre>
 */
public record RunHeader(
        TopicIdPartition partition, RunScheme scheme, RunRange range, long entries) {
    private static final int BODY_BYTES = 81;
    static final int BYTES = CheckedFile.HEADER_BYTES + BODY_BYTES;

    ByteBuffer encode() {
        ByteBuffer body =
                ByteBuffer.allocate(BODY_BYTES)
                        .putLong(partition.topicId().mostSignificantBits())
                        .putLong(partition.topicId().leastSignificantBits())
                        .putInt(partition.partition())
                        .putLong(scheme.definition())
                        .putLong(scheme.seed())
                        .putLong(range.startOffset())
                        .putLong(range.endOffset())
                        .putInt(range.lastEpoch())
                        .put((byte) (range.decided() ? 1 : 0))
                        .putLong(range.cleaned().offset())
                        .putLong(range.cleaned().deleteHorizonMs())
                        .putLong(entries);
        return CheckedFile.encode(FileKind.RUN, body.flip());
    }

    /** Empty if the bytes are corrupt, or have another format version. */
    static Optional<RunHeader> decode(ByteBuffer bytes) {
        return CheckedFile.decode(FileKind.RUN, bytes)
                .filter(body -> body.remaining() == BODY_BYTES)
                .map(RunHeader::parse);
    }

    private static RunHeader parse(ByteBuffer in) {
        return new RunHeader(
                new TopicIdPartition(new TopicId(in.getLong(), in.getLong()), in.getInt()),
                new RunScheme(in.getLong(), in.getLong()),
                new RunRange(
                        in.getLong(),
                        in.getLong(),
                        in.getInt(),
                        in.get() == 1,
                        new CleanerOffset(in.getLong(), in.getLong())),
                in.getLong());
    }
}
