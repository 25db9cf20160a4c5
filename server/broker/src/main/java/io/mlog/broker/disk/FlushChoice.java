package io.mlog.broker.disk;

import io.mlog.broker.config.FlushMethod;
import io.mlog.broker.config.StorageConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.flush.DiskFlusher;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.Flusher;
import io.mlog.partitions.flush.GroupFlusher;
import io.mlog.storage.file.WholeDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the method of flushing from the settings and the file system of the data directory. */
public final class FlushChoice {
    private static final Logger LOG = LoggerFactory.getLogger(FlushChoice.class);
    private static final int FILE_THREADS = 4;

    private FlushChoice() {}

    /**
     * Begins to flush.
     *
     * @throws MlogException INVALID_CONFIG when the configured method would lose records
     */
    public static Flusher begin(StorageConfig storage, FlushMeter meter, Consumer<Throwable> fatal)
            throws IOException {
        Path directory = storage.dataDir();
        if (storage.flushMethod() == FlushMethod.FILES) {
            return new GroupFlusher(FILE_THREADS, meter, fatal);
        }
        Optional<String> whyNot = WholeDisk.whyNot(directory);
        if (whyNot.isEmpty()) {
            whyNot = WholeDisk.whyFailuresAreMissed(directory);
            if (whyNot.isEmpty()) {
                return new DiskFlusher(WholeDisk.of(directory), FILE_THREADS, meter, fatal);
            }
            if (storage.flushMethod() == FlushMethod.FILESYSTEM) {
                // Earlier releases accept the setting here, so it must not prevent the start.
                LOG.warn(
                        "flush-method=filesystem is ignored in {}: {}. Each partition is fsynced separately",
                        directory,
                        whyNot.get());
            }
        } else if (storage.flushMethod() == FlushMethod.FILESYSTEM) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "--flush-method filesystem would lose records in %s: %s. Use auto or files"
                            .formatted(directory, whyNot.get()));
        }
        LOG.debug("each partition is fsynced separately: {}", whyNot.get());
        return new GroupFlusher(FILE_THREADS, meter, fatal);
    }
}
