package io.mlog.storage;

import io.mlog.storage.file.DeferredFiles;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A log for {@link DataDirectory#createLogs} to create, and the result. One thread at a time. */
public final class NewLog {
    final PartitionName name;
    final LogConfig config;
    final ProducerState producers;

    /** Whether the log takes over a directory that has lost its {@code partition.metadata}. */
    boolean takesOver;

    boolean mayDefer;

    /** Null if the log gets its files at once. */
    @Nullable DeferredFiles deferred;

    /** Chosen once, because the other logs of a batch create and delete directories. */
    @Nullable Path directory;

    @Nullable PartitionLog created;
    @Nullable IOException failure;

    public NewLog(PartitionName name, LogConfig config, ProducerState producers) {
        this.name = name;
        this.config = config;
        this.producers = producers;
    }

    /** Lets the log get its files when it needs them. */
    public void deferFiles() {
        mayDefer = true;
    }

    Path directory() {
        return Objects.requireNonNull(directory);
    }

    /** Returns the durable log, or throws the failure of its creation. */
    public PartitionLog log() throws IOException {
        if (failure != null) {
            throw failure;
        }
        return Objects.requireNonNull(created);
    }
}
