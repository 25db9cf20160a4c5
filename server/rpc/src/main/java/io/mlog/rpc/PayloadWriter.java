package io.mlog.rpc;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Writes responses into one piece of memory, one after the other: each response is valid until the
 * next one. One writer for each thread.
 */
final class PayloadWriter {
    /** Memory up to this size is kept for the next response. */
    private static final int KEEP_BYTES = 1 << 20;

    private static final int INITIAL_BYTES = 1 << 10;

    private static final ThreadLocal<PayloadWriter> OF_THREAD =
            ThreadLocal.withInitial(PayloadWriter::new);

    private Memory memory = new Memory();

    private PayloadWriter() {}

    /** This thread's writer. */
    static PayloadWriter ofThread() {
        return OF_THREAD.get();
    }

    /** The payload; the memory is used again by the next call. */
    ByteBuffer write(Consumer<OutputStream> encoder) {
        memory.reset();
        encoder.accept(memory);
        ByteBuffer payload = memory.written();
        if (memory.capacity() > KEEP_BYTES) {
            memory = new Memory();
        }
        return payload;
    }

    private static final class Memory extends ByteArrayOutputStream {
        Memory() {
            super(INITIAL_BYTES);
        }

        int capacity() {
            return buf.length;
        }

        ByteBuffer written() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }
}
