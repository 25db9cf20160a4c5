package io.mlog.storage.inspect;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DamagedFileException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Counts the checked items and passes findings on to the listener. One thread. */
final class CheckReport implements CheckListener {
    private static final long PROGRESS_BYTES = 16 << 20;

    private final CheckListener listener;
    private int partitions;
    private int segments;
    private long batches;
    private long bytes;
    private long toldBytes;
    private long findings;
    private long notes;

    CheckReport(CheckListener listener) {
        this.listener = listener;
    }

    void partition() {
        partitions++;
    }

    void segment() {
        segments++;
    }

    void batch(long sizeBytes) {
        batches++;
        bytes += sizeBytes;
        if (bytes - toldBytes >= PROGRESS_BYTES) {
            toldBytes = bytes;
            listener.progress(bytes);
        }
    }

    @Override
    public void finding(Damage damage) {
        findings++;
        listener.finding(damage);
    }

    @Override
    public void note(Damage damage) {
        notes++;
        listener.note(damage);
    }

    @Override
    public void openTransaction(Path partition, long producerId, long firstOffset) {
        listener.openTransaction(partition, producerId, firstOffset);
    }

    /** Reports a finding when it concerns durable data, otherwise a note. */
    void tell(boolean durable, Damage damage) {
        if (durable) {
            finding(damage);
        } else {
            note(damage);
        }
    }

    /** Reports a file that cannot be read in its format. */
    void unreadable(Path file, IOException failure) {
        finding(asDamage(file, failure));
    }

    /** The damage that a failure to read a file shows. */
    static Damage asDamage(Path file, IOException failure) {
        return switch (failure) {
            case DamagedFileException damaged -> damaged.damage();
            case NoSuchFileException missing ->
                    new Damage(file.toString(), 0, -1, "this file", "none");
            default -> new Damage(file.toString(), 0, -1, "a readable file", failure.toString());
        };
    }

    CheckTotals totals() {
        return new CheckTotals(partitions, segments, batches, bytes, findings, notes);
    }
}
