package io.mlog.storage.recovery;

import io.mlog.storage.file.Damage;
import java.util.List;

/**
 * The result of opening a log.
 *
 * @param clean whether the log was stopped cleanly and nothing was scanned
 * @param scannedBytes bytes of log whose checksums were checked
 * @param cutBytes bytes of torn tail that were cut, 0 when none
 * @param cutReason why the tail was cut, empty when it was not
 * @param cutEmptiedSegment whether the tail began with a segment of zeros. A file system repair
 *     leaves such a file, which may have had fsynced records.
 * @param damages damage that was found; the log is open, but refuses to serve the damaged part
 */
public record RecoveryReport(
        boolean clean,
        long scannedBytes,
        long cutBytes,
        String cutReason,
        boolean cutEmptiedSegment,
        List<Damage> damages) {}
