package io.mlog.cluster.raft;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks Ratis for a snapshot before its count of entries calls for one. When that fails the next
 * start takes longer, nothing else. Any thread.
 */
final class EarlySnapshots implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EarlySnapshots.class);

    /** Large changes come in a row, during a start or a fail-over, which is not to be delayed. */
    private static final int DELAY_MS = 3000;

    private static final int TIMEOUT_MS = 10_000;

    private final RatisServer server;
    private @Nullable Thread asking; // guarded by this
    private boolean closed; // guarded by this

    EarlySnapshots(RatisServer server) {
        this.server = server;
    }

    /** Asks in a moment, unless that is under way. Does not block. */
    synchronized void due() {
        if (!closed && (asking == null || !asking.isAlive())) {
            asking = Thread.ofPlatform().daemon().name("raft-snapshot").start(this::ask);
        }
    }

    private void ask() {
        try {
            Thread.sleep(DELAY_MS);
            LOG.debug(
                    "early snapshot: {}",
                    server.snapshot(TIMEOUT_MS).get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("no early snapshot: {}", e.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (asking != null) {
            asking.interrupt();
        }
    }
}
