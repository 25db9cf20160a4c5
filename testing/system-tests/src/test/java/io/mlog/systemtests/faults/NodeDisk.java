package io.mlog.systemtests.faults;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** The disk that a node of a {@link FaultyCluster} has its data on. One thread. */
public interface NodeDisk extends Closeable {
    /** The node's data directory. */
    Path dataDir();

    /** Somebody else takes all of the disk but so many bytes. */
    void fill(long leaves) throws IOException, InterruptedException;

    /** That is there again. */
    void free() throws IOException;

    /** Nothing that is forced gets to the disk any more, nor does whoever forces it get on. */
    void hang() throws IOException, InterruptedException;

    /** All of it does now. */
    void heal() throws IOException, InterruptedException;
}
