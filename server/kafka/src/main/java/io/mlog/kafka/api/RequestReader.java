package io.mlog.kafka.api;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Reads one frame and limits its cost. A parser of arrays reads the length and then asks how many
 * bytes {@linkplain #remaining remain}, to refuse an array that claims more elements than that.
 * This reader counts only a bounded number of bytes as remaining, record batches aside, so that a
 * large frame cannot be parsed into a heap many times its size; and it adds up the lengths, so that
 * no frame can have more elements than the limit. What passes a limit is refused with
 * POLICY_VIOLATION, what is malformed with any other exception. One thread, one frame; record
 * batches are views of the frame.
 */
public final class RequestReader extends ByteBufferAccessor {
    private final ByteBuffer frame;
    private final int maxStructureBytes;
    private final int maxElements;
    private final int maxOfFirstArray;
    private final int start;
    private int maxOfNextArray;
    private int recordBytes;
    private int lastLength;
    private int elements;

    /**
     * Reads {@code frame}.
     *
     * @param maxOfFirstArray most elements of the first array, when that is less
     */
    public RequestReader(
            ByteBuffer frame, int maxStructureBytes, int maxElements, int maxOfFirstArray) {
        super(frame);
        this.frame = frame;
        this.maxStructureBytes = maxStructureBytes;
        this.maxElements = maxElements;
        this.maxOfFirstArray = maxOfFirstArray;
        this.maxOfNextArray = Math.min(maxElements, maxOfFirstArray);
        this.start = frame.position();
    }

    /** The header is read: its tagged fields, which look like an array, were not the first one. */
    public void beginBody() {
        maxOfNextArray = Math.min(maxOfNextArray, maxOfFirstArray);
    }

    @Override
    public int readInt() {
        lastLength = super.readInt();
        return lastLength;
    }

    /** For a compact array this is its length plus 1; for tagged fields, their number. */
    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        lastLength = value - 1;
        return value;
    }

    /**
     * The bytes that an array may take.
     *
     * @throws MlogException POLICY_VIOLATION when the frame has too many elements with the array
     *     whose length was just read
     */
    @Override
    public int remaining() {
        int length = Math.max(0, lastLength);
        if (length > maxOfNextArray) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "an array of "
                            + Plural.of(length, "element")
                            + " after "
                            + elements
                            + " in earlier arrays exceeds the limit of "
                            + (elements + maxOfNextArray)
                            + " array elements per request; split the request");
        }
        requireLeft(length);
        elements += length;
        maxOfNextArray = maxElements - elements;
        lastLength = 0;
        return Math.min(frame.remaining(), structureBytesLeft());
    }

    /** Strings are read by this, too. */
    @Override
    public byte[] readArray(int sizeBytes) {
        requireLeft(sizeBytes);
        return super.readArray(sizeBytes);
    }

    private void requireLeft(int bytes) {
        if (structureBytesLeft() < bytes && bytes <= frame.remaining()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the request has more than "
                            + maxStructureBytes
                            + " bytes excluding record batches; split the request");
        }
    }

    @Override
    public ByteBuffer readByteBuffer(int sizeBytes) {
        if (sizeBytes < 0 || sizeBytes > frame.remaining()) {
            throw new IllegalArgumentException(
                    "the records have length "
                            + sizeBytes
                            + ", with only "
                            + Plural.of(frame.remaining(), "byte")
                            + " remaining");
        }
        recordBytes += sizeBytes;
        return super.readByteBuffer(sizeBytes);
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(
            List<RawTaggedField> fields, int tag, int sizeBytes) {
        if (sizeBytes < 0 || structureBytesLeft() < sizeBytes) {
            throw new IllegalArgumentException(
                    "tagged field "
                            + tag
                            + " of "
                            + Plural.of(sizeBytes, "byte")
                            + " exceeds the request limit of "
                            + maxStructureBytes
                            + " bytes excluding records");
        }
        return super.readUnknownTaggedField(fields, tag, sizeBytes);
    }

    private int structureBytesLeft() {
        return maxStructureBytes - (frame.position() - start - recordBytes);
    }
}
