package io.mlog.broker.net.sockets;

import io.mlog.model.Plural;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.ProcessDescriptors;
import java.util.Optional;

/**
 * The file descriptors of this process, and their division among client connections, segment files
 * and a reserve (decision 41). The reserve is for the metadata log, checkpoints, indexes, event
 * loops and the sockets that this broker opens to others.
 *
 * @param limit most descriptors of the process
 * @param inUse descriptors that were open before the broker started, mostly jars
 */
public record FileDescriptors(int limit, int inUse) {
    private static final int CONNECTION_QUARTERS = 3;

    private static final int LEAST_RESERVE = 80;
    private static final int MOST_RESERVE = 2048;

    /** Connections and segment files get this many each, however low the limit is. */
    private static final int LEAST_SHARE = 8;

    private static final FileDescriptors OF_PROCESS = read();

    /** The limit and the use when this class was first needed. */
    public static FileDescriptors ofProcess() {
        return OF_PROCESS;
    }

    private static FileDescriptors read() {
        ProcessDescriptors now = ProcessDescriptors.now();
        return new FileDescriptors(now.limit(), now.open());
    }

    /**
     * Most client connections, given {@code max-connections}. They may take the larger part,
     * because a connection beyond the limit is closed, whereas a file is only opened later.
     */
    public int forConnections(int maxConnections) {
        return Math.min(
                maxConnections, Math.max(LEAST_SHARE, available() / 4 * CONNECTION_QUARTERS));
    }

    /** Most open segment files, given {@code max-connections}. */
    public int forSegments(int maxConnections) {
        return Math.max(LEAST_SHARE, available() - forConnections(maxConnections));
    }

    private int available() {
        return limit - inUse - Math.min(MOST_RESERVE, LEAST_RESERVE + limit / 32);
    }

    /** Why a connection is closed while {@code open} others are served, for the operator. */
    public String tooManyConnections(int open) {
        String connections = Plural.of(open, "connection is", "connections are");
        return open != forConnections(Integer.MAX_VALUE)
                ? connections
                        + " already open, which is the limit set by max-connections or MLOG_HEAP"
                : "%s already open, and no more of this process's %d file descriptors are available for connections: raise ulimit -n or LimitNOFILE"
                        .formatted(connections, limit);
    }

    /** A sentence for the operator when the failure is a lack of descriptors; else empty. */
    public static Optional<String> want(Throwable failure) {
        return NoDescriptorException.isCauseOf(failure)
                ? Optional.of(
                        "this process has reached its limit of %d file descriptors: raise ulimit -n, or LimitNOFILE for a systemd service"
                                .formatted(OF_PROCESS.limit))
                : Optional.empty();
    }
}
