package io.mlog.protocol.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** One value in ASN.1's DER encoding, as far as the containers of private keys need it. */
final class Der {
    static final byte INTEGER = 0x02;
    static final byte OCTET_STRING = 0x04;
    static final byte SEQUENCE = 0x30;

    private final byte tag;
    private final byte[] content;

    Der(byte tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    /**
     * The first value in the bytes. Throws an {@link IllegalArgumentException} if it is invalid.
     */
    static Der parse(byte[] bytes) {
        return next(ByteBuffer.wrap(bytes));
    }

    static Der sequence(Der... elements) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        Stream.of(elements).forEach(element -> content.writeBytes(element.encoded()));
        return new Der(SEQUENCE, content.toByteArray());
    }

    private static Der next(ByteBuffer in) {
        require(in.remaining() >= 2);
        byte tag = in.get();
        int length = in.get() & 0xFF;
        if (length >= 0x80) {
            int count = length - 0x80;
            require(count <= 3 && count <= in.remaining());
            length = 0;
            for (int i = 0; i < count; i++) {
                length = (length << 8) | (in.get() & 0xFF);
            }
        }
        require(length <= in.remaining());
        byte[] content = new byte[length];
        in.get(content);
        return new Der(tag, content);
    }

    static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("contains a corrupt private key");
        }
    }

    boolean isSequence() {
        return tag == SEQUENCE;
    }

    byte[] content() {
        return content;
    }

    /** The content in hexadecimal, by which object identifiers are compared. */
    String hex() {
        return HexFormat.of().formatHex(content);
    }

    /** The elements of a sequence. */
    List<Der> elements() {
        List<Der> elements = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(content);
        while (in.hasRemaining()) {
            elements.add(next(in));
        }
        return elements;
    }

    Der element(int index) {
        List<Der> elements = elements();
        require(index < elements.size());
        return elements.get(index);
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int count =
                content.length < 0x80 ? 0 : (39 - Integer.numberOfLeadingZeros(content.length)) / 8;
        out.write(count == 0 ? content.length : 0x80 + count);
        for (int i = count - 1; i >= 0; i--) {
            out.write(content.length >>> (8 * i));
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
