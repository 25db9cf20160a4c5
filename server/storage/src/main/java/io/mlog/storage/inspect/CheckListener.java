package io.mlog.storage.inspect;

import io.mlog.storage.file.Damage;
import java.nio.file.Path;

/** Receives the findings of a {@link DirectoryCheck} while it runs. */
public interface CheckListener {
    /** Data that is not as it was written: the disk, a program or a person changed it. */
    void finding(Damage damage);

    /**
     * A state that a kill or a loss of power may leave behind and that the next start repairs: a
     * torn tail behind the recovery point, an index that was not finished.
     */
    void note(Damage damage);

    /**
     * A transaction without a marker at the end of a log: no damage, its coordinator ends it after
     * the next start.
     */
    default void openTransaction(Path partition, long producerId, long firstOffset) {}

    /**
     * Progress of the check, every few megabytes.
     *
     * @param checkedBytes bytes of log checked so far
     */
    default void progress(long checkedBytes) {}
}
