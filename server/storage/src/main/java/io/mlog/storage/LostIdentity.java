package io.mlog.storage;

import java.io.IOException;
import java.util.Optional;

/**
 * Knows the identity of a data directory whose file {@code identity} is missing or damaged: a
 * cleaner of old files in {@code /tmp} may take it away while all records are there.
 */
@FunctionalInterface
public interface LostIdentity {
    /** Nothing else knows it: a directory that holds partitions is refused. */
    LostIdentity UNKNOWN = Optional::empty;

    /**
     * The identity that the directory had; empty when it cannot be found out.
     *
     * @throws IOException when the files that know it cannot be read
     */
    Optional<DirectoryIdentity> find() throws IOException;
}
