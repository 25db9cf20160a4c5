package io.mlog.storage;

import io.mlog.storage.log.ProducerState;
import io.mlog.storage.segment.LogConfig;

/**
 * A found partition that is wanted.
 *
 * @param producers filled from the snapshot and the batches behind it before the log is handed out
 */
public record LogToOpen(FoundPartition partition, LogConfig config, ProducerState producers) {}
