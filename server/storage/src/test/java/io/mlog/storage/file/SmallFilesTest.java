package io.mlog.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The quick ways to read small files and directories tell what the thorough ones do. */
class SmallFilesTest {
    private static final FileKind KIND = FileKind.LEADER_EPOCHS;

    private final FileStore store = new RealFileStore();
    @TempDir Path folder;

    @Test
    void aCheckedFileOfAnySizeIsReadWholeAndRefusedWithAByteMore() throws IOException {
        Path file = folder.resolve("file");
        for (int size = 0; size < 600; size++) {
            byte[] body = new byte[size];
            new Random(size).nextBytes(body);
            CheckedFile.replaceLazily(store, file, KIND, ByteBuffer.wrap(body));
            assertThat(CheckedFile.read(store, file, KIND)).isEqualTo(ByteBuffer.wrap(body));

            Files.write(file, new byte[1], StandardOpenOption.APPEND);
            assertDamaged(file);
            Files.delete(file);
        }
    }

    @Test
    void everyFlippedByteEveryCutAndAnotherKindAreDamage() throws IOException {
        Path file = folder.resolve("file");
        CheckedFile.replaceLazily(store, file, FileKind.PRODUCERS, ByteBuffer.allocate(8));
        assertDamaged(file);
        CheckedFile.replaceLazily(store, file, KIND, ByteBuffer.allocate(8));
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            assertDamaged(Files.write(file, flipped));
            assertDamaged(Files.write(file, Arrays.copyOf(whole, at)));
        }
    }

    private void assertDamaged(Path file) {
        assertThatThrownBy(() -> CheckedFile.read(store, file, KIND))
                .isInstanceOf(DamagedFileException.class);
    }

    @Test
    void onlyWhatIsMissingIsToldAsMissing() {
        Path missing = folder.resolve("missing");
        assertThatThrownBy(() -> store.readFirst(missing, 1))
                .isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> store.list(missing)).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> store.readFirst(folder, 1))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(NoSuchFileException.class);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aNameThatIsNoTextIsListedAndRead() throws IOException {
        Path odd = Files.createDirectory(Path.of(URI.create(folder.toUri() + "a%FF")));
        Path file = Files.write(odd.resolve("file"), new byte[3]);

        assertThat(store.list(folder)).containsExactly(odd);
        assertThat(store.list(odd)).containsExactly(file);
        assertThat(store.readFirst(file, 10).remaining()).isEqualTo(3);
    }
}
