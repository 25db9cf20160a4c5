package io.mlog.groups.api;

import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Reads one request body and limits its cost. A parser of arrays reads the length and then asks how
 * many bytes {@linkplain #remaining remain}: this class adds up all lengths, and refuses too many
 * elements before they are created. One thread, one body.
 */
final class BodyReader extends ByteBufferAccessor {
    private final int maxElements;
    private int maxOfNextArray;
    private int lastLength;
    private int elements;

    BodyReader(ByteBuffer body, int maxElements) {
        this(body, maxElements, Integer.MAX_VALUE);
    }

    /** For a request whose first array has a lower limit of its own. */
    BodyReader(ByteBuffer body, int maxElements, int maxOfFirstArray) {
        super(body);
        this.maxOfNextArray = maxOfFirstArray;
        this.maxElements = maxElements;
    }

    @Override
    public int readInt() {
        lastLength = super.readInt();
        return lastLength;
    }

    /** For a compact array this is its length plus 1. */
    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        lastLength = value - 1;
        return value;
    }

    @Override
    public int remaining() {
        if (lastLength > maxOfNextArray) {
            throw new IllegalArgumentException(
                    "the request has a list of %d elements; the limit for this list is %d"
                            .formatted(lastLength, maxOfNextArray));
        }
        maxOfNextArray = Integer.MAX_VALUE;
        count(Math.max(0, lastLength));
        lastLength = 0;
        return super.remaining();
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(
            List<RawTaggedField> fields, int tag, int sizeBytes) {
        count(1);
        return super.readUnknownTaggedField(fields, tag, sizeBytes);
    }

    private void count(int more) {
        if (more > maxElements - elements) {
            throw new IllegalArgumentException(
                    "the request has "
                            + Plural.of(more, "more element")
                            + " after "
                            + elements
                            + "; the limit for this request type is "
                            + maxElements);
        }
        elements += more;
    }
}
