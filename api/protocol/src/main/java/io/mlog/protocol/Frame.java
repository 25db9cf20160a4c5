package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/**
 * The framing shared by the JSON RPC and the Kafka protocol: a four-byte big-endian length followed
 * by that many bytes of payload.
 *
 * <pre>
 * byte 0..3   length of the payload, 1 to max-frame-bytes
 * byte 4..    payload: a JSON object ('{' first) or a Kafka request (0x00 first)
 * </pre>
 *
 * <p>With the default limit, the first byte of the length is never above 0x06, which distinguishes
 * a frame from TLS (0x16) and from an HTTP method (0x44 and up).
 *
 * @hidden For mlog's own modules.
 */
public final class Frame {
    /** Bytes of the length field. */
    public static final int LENGTH_BYTES = 4;

    /** The default of {@code max-frame-bytes}: 100 MiB. */
    public static final int DEFAULT_MAX_BYTES = 100 << 20;

    /** First length that looks like a TLS record; every limit is below it. */
    public static final int LENGTH_CEILING = 0x16000000;

    private Frame() {}

    /**
     * Validates a length received from the network. Call it before allocating memory for the frame.
     *
     * @param length as read from the wire
     * @param maxBytes the current limit, 1 to {@link #LENGTH_CEILING} - 1
     * @return {@code length}
     * @throws MlogException INVALID_REQUEST when the length is not 1 to {@code maxBytes}; the
     *     stream cannot be read any further
     */
    public static int checkLength(int length, int maxBytes) {
        if (length < 1 || length > maxBytes) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "frame length "
                            + Integer.toUnsignedString(length)
                            + " must be between 1 and "
                            + maxBytes
                            + " (max-frame-bytes)");
        }
        return length;
    }

    /**
     * Checks a configured limit.
     *
     * @throws IllegalArgumentException when it is not 1 to {@link #LENGTH_CEILING} - 1
     */
    public static int checkLimit(int maxBytes) {
        if (maxBytes < 1 || maxBytes >= LENGTH_CEILING) {
            throw new IllegalArgumentException(
                    "the maximum frame size is "
                            + maxBytes
                            + ", but must be between 1 and "
                            + (LENGTH_CEILING - 1));
        }
        return maxBytes;
    }
}
