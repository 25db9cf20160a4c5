package io.mlog.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG;
import net.jpountz.xxhash.XXHashFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the frames that are accepted, and their content, with the library's stream. */
class Lz4BlocksTest {
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int ALL_OPTIONS = 7;

    @ParameterizedTest
    @EnumSource(BLOCKSIZE.class)
    void framesWithEveryOptionDecompressToTheirContent(BLOCKSIZE blockSize) throws IOException {
        byte[] content = content(400_000);
        for (int options = 0; options <= ALL_OPTIONS; options++) {
            byte[] frame = frame(content, blockSize, options);

            assertThat(decompress(batch(frame))).isEqualTo(content);
            assertThat(decompress(Batches.direct(batch(frame), 3))).isEqualTo(content);
        }
    }

    @Test
    void theFramesOfKafkasClientsNeedNoBuffersOfTheLibrary() {
        ByteBuffer batch = Batches.of(Codec.LZ4, "a".repeat(200_000));

        assertThat(Decompressor.open(batch, 0, 1 << 20, Room.UNSHARED))
                .isInstanceOf(Lz4Blocks.class);
        assertThat(Decompressor.libraryBytes(batch, 0)).isZero();
    }

    @Test
    void aReaderNeverSeesTheWindowOfAnotherReader() {
        ByteBuffer other = Batches.of(Codec.LZ4, "other".repeat(100));
        RecordBytes closed =
                RecordBytes.of(Batches.of(Codec.LZ4, "closed".repeat(100)), 0, 1000, Room.UNSHARED);
        assertThat(closed.atEnd()).isFalse();
        closed.close();
        closed.close();

        try (RecordReader open =
                RecordReader.open(Batches.of(Codec.LZ4, "a", "b".repeat(500)), 0, 1000)) {
            assertThat(Batches.text(open.next().value())).isEqualTo("a");
            for (int i = 0; i < 10; i++) {
                assertThat(Batches.read(other)).hasSize(1);
            }
            assertThat(Batches.text(open.next().value())).isEqualTo("b".repeat(500));
        }
        assertThat(closed.atEnd()).isTrue();
    }

    @Test
    void everyTruncationAndBitFlipHasTheResultOfTheLibrary() throws IOException {
        for (int bytes : new int[] {0, 3, 120}) {
            byte[] valid = frame(content(bytes), BLOCKSIZE.SIZE_64KB, 0);
            assertThat(Lz4Blocks.canRead(ByteBuffer.wrap(valid))).isTrue();
            for (int bit = 0; bit < valid.length * Byte.SIZE; bit++) {
                byte[] flipped = valid.clone();
                flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                assertAsLibrary(flipped);
            }
            for (int length = 0; length < valid.length + 12; length++) {
                assertAsLibrary(Arrays.copyOf(valid, length));
            }
        }
    }

    @Test
    void everyDescriptorWithACorrectChecksumHasTheResultOfTheLibrary() throws IOException {
        byte[] valid = frame(content(120), BLOCKSIZE.SIZE_64KB, 0);
        for (int at = 4; at <= 5; at++) {
            for (int value = 0; value < 256; value++) {
                byte[] changed = valid.clone();
                changed[at] = (byte) value;
                changed[6] =
                        (byte) (XXHashFactory.safeInstance().hash32().hash(changed, 4, 2, 0) >> 8);
                assertAsLibrary(changed);
            }
        }
    }

    private static void assertAsLibrary(byte[] frames) {
        assertThat(result(() -> decompress(batch(frames))))
                .as(HexFormat.of().formatHex(frames))
                .isEqualTo(
                        result(() ->
                                new LZ4FrameInputStream(new ByteArrayInputStream(frames))
                                        .readAllBytes()));
    }

    @Test
    void aMatchWithOffsetZeroDoesNotRevealTheEarlierContentOfTheWindow() throws IOException {
        byte[] header = Arrays.copyOf(frame(content(1), BLOCKSIZE.SIZE_64KB, 0), 7);
        for (String match : List.of("1041" + "0000", "1a41" + "0000", "1f41" + "0000" + "40")) {
            byte[] block = HexFormat.of().parseHex(match + "f010" + "42".repeat(31));
            ByteBuffer frame = ByteBuffer.allocate(header.length + block.length + 8);
            frame.put(header).putInt(Integer.reverseBytes(block.length)).put(block);

            assertAsLibrary(frame.array());
        }
    }

    private static Optional<String> result(Callable<byte[]> read) {
        try {
            return Optional.of(HexFormat.of().formatHex(read.call()));
        } catch (Exception _) {
            return Optional.empty();
        }
    }

    private static ByteBuffer batch(byte[] frames) {
        return Batches.raw(Codec.LZ4, 1, frames);
    }

    private static byte[] decompress(ByteBuffer batch) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        byte[] window = new byte[WINDOW_BYTES];
        Arrays.fill(window, (byte) 0x77);
        try (InputStream blocks =
                Decompressor.open(batch, batch.position(), 1 << 26, Room.UNSHARED)) {
            for (int count = blocks.read(window); count >= 0; count = blocks.read(window)) {
                content.write(window, 0, count);
            }
        }
        return content.toByteArray();
    }

    /** The first half compresses well, and the second half does not. */
    private static byte[] content(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        for (int i = 0; i < bytes / 2; i++) {
            content[i] = (byte) (i % 11);
        }
        return content;
    }

    private static byte[] frame(byte[] content, BLOCKSIZE blockSize, int options)
            throws IOException {
        List<FLG.Bits> optional =
                List.of(FLG.Bits.BLOCK_CHECKSUM, FLG.Bits.CONTENT_SIZE, FLG.Bits.CONTENT_CHECKSUM);
        List<FLG.Bits> bits = new ArrayList<>(List.of(FLG.Bits.BLOCK_INDEPENDENCE));
        for (int i = 0; i < optional.size(); i++) {
            if ((options & (1 << i)) != 0) {
                bits.add(optional.get(i));
            }
        }
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        try (OutputStream out =
                new LZ4FrameOutputStream(
                        frame, blockSize, content.length, bits.toArray(FLG.Bits[]::new))) {
            out.write(content);
        }
        return frame.toByteArray();
    }
}
