package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code trusted-time}, with the last time that the broker trusted and the steps of its
 * clock that are still waiting. Times are ms since the epoch. The body, big-endian:
 *
 * <pre>
 * size field
 *    8 trusted time
 *    8 time of the clock before a step back
 *    4 number of steps, each of which has:
 *    8   time of the clock after the step
 *    8   running time in ms until the step is trusted
 *    1   1 if the step was found at a start, otherwise 0
 * </pre>
 */
public record TrustedTimeFile(long trustedMs, long datingMs, List<Step> steps) {
    public static final String FILE = "trusted-time";

    private static final Logger LOG = LoggerFactory.getLogger(TrustedTimeFile.class);
    private static final int STEP_BYTES = 17;

    /** Every release writes these files at its start, while it appends, or at its stop. */
    private static final List<String> EVIDENCE =
            List.of(
                    DirectoryMetadata.BOOT_EPOCH,
                    DirectoryMetadata.CLEAN_STOP,
                    Checkpoints.RECOVERY_POINTS,
                    Checkpoints.HIGH_WATERMARKS);

    /** A step of the clock that is not trusted yet. */
    public record Step(long clockMs, long remainingMs, boolean atStart) {}

    public TrustedTimeFile {
        steps = List.copyOf(steps);
    }

    /**
     * Reads the file. A missing or corrupt one is rebuilt from the modification times of other
     * files, so call this before a start changes any of them. Empty for a new directory.
     */
    static Optional<TrustedTimeFile> recover(FileStore store, Path root) throws IOException {
        Path file = root.resolve(FILE);
        try {
            return Optional.of(decode(CheckedFile.read(store, file, FileKind.TRUSTED_TIME)));
        } catch (NoSuchFileException missing) {
            LOG.debug("{} is missing", file);
        } catch (IOException | BufferUnderflowException e) {
            LOG.warn("rebuilding {}, which cannot be read: {}", file, e.toString());
        }
        OptionalLong lastMs = lastWriteMs(store, root);
        if (lastMs.isEmpty()) {
            return Optional.empty();
        }
        var rebuilt = new TrustedTimeFile(lastMs.getAsLong(), lastMs.getAsLong(), List.of());
        try {
            // This start replaces the evidence, even if it fails later.
            rebuilt.write(store, root);
        } catch (IOException e) {
            LOG.warn("cannot write {} (will retry): {}", file, e.toString());
        }
        return Optional.of(rebuilt);
    }

    private static OptionalLong lastWriteMs(FileStore store, Path root) throws IOException {
        List<Long> timesMs = new ArrayList<>();
        for (String name : EVIDENCE) {
            if (store.exists(root.resolve(name))) {
                timesMs.add(store.lastModifiedMs(root.resolve(name)));
            }
        }
        return timesMs.stream().mapToLong(Long::longValue).max();
    }

    /** Durably replaces the file in the data directory {@code root}. Blocks. */
    public void write(FileStore store, Path root) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(20 + STEP_BYTES * steps.size());
        body.putLong(trustedMs).putLong(datingMs).putInt(steps.size());
        for (Step step : steps) {
            body.putLong(step.clockMs).putLong(step.remainingMs).put((byte) (step.atStart ? 1 : 0));
        }
        CheckedFile.replace(store, root.resolve(FILE), FileKind.TRUSTED_TIME, body.flip());
    }

    /**
     * Decodes the body of the file.
     *
     * @throws BufferUnderflowException if the body is too short
     */
    public static TrustedTimeFile decode(ByteBuffer body) {
        long trustedMs = body.getLong();
        long datingMs = body.getLong();
        List<Step> steps = new ArrayList<>();
        for (int left = body.getInt(); left > 0; left--) {
            steps.add(new Step(body.getLong(), body.getLong(), body.get() != 0));
        }
        return new TrustedTimeFile(trustedMs, datingMs, steps);
    }
}
