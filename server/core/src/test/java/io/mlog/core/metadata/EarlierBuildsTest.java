package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/**
 * Commands and hashes as the build of commit 14a1c4c made them, which knows levels 1 and 2: a
 * cluster in which such a node lives beside this build must come to the same images.
 *
 * <p>The file: 4 the number of logs, then of each 4 the number of commands, then 4 the length of
 * each and its bytes, and after every tenth 8 the hash of the image.
 */
class EarlierBuildsTest {
    private static final String FILE = "commands-of-14a1c4c.gz";
    private static final int HASH_EACH = 10;

    @Test
    void whatTheyDecidedIsDecidedToday() throws IOException {
        int levels = 0;
        try (DataInputStream in =
                new DataInputStream(
                        new GZIPInputStream(
                                Objects.requireNonNull(getClass().getResourceAsStream(FILE))))) {
            int logs = in.readInt();
            for (int log = 0; log < logs; log++) {
                levels |= 1 << replay(log, in);
            }
            assertThat(in.read()).as("the end of the file").isEqualTo(-1);
        }
        assertThat(levels).as("levels 1 and 2").isEqualTo(0b110);
    }

    private static int replay(int log, DataInputStream in) throws IOException {
        MetadataMachine node = new MetadataMachine(MetadataImage.EMPTY);
        int commands = in.readInt();
        for (int index = 1; index <= commands; index++) {
            byte[] bytes = in.readNBytes(in.readInt());
            MetadataCommand command = CommandCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
            node.apply(index, command);
            if (index % HASH_EACH == 0) {
                assertThat(ImageCodec.hash(node.image()))
                        .as("log %d after command %d, %s", log, index, command)
                        .isEqualTo(in.readLong());
            }
        }
        return node.image().level();
    }
}
