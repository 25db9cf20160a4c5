package io.mlog.cluster.net;

import java.security.GeneralSecurityException;

/**
 * Turns messages into frames and frames into messages, for one direction of one connection, in
 * order.
 */
public interface FrameCipher {
    /** Without a key: a frame is the message. */
    FrameCipher NONE =
            new FrameCipher() {
                @Override
                public byte[] seal(byte[] message) {
                    return message;
                }

                @Override
                public byte[] open(byte[] frame) {
                    return frame;
                }
            };

    /** The next frame. */
    byte[] seal(byte[] message);

    /**
     * The message in the next frame.
     *
     * @throws GeneralSecurityException when the frame was sealed with another key, changed or
     *     repeated, or an earlier frame is missing
     */
    byte[] open(byte[] frame) throws GeneralSecurityException;
}
