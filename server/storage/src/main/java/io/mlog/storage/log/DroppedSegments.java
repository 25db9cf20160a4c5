package io.mlog.storage.log;

import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Segments that left a log and wait for their readers. The writer adds them, which only renames
 * files; the thread that calls {@link #reap} unlinks them, which can take long. Any thread.
 */
final class DroppedSegments {
    private static final Logger LOGGER = LoggerFactory.getLogger(DroppedSegments.class);

    /** A segment, and the file to unlink unless it is only to be closed. */
    private record Dropped(Segment segment, @Nullable Path renamed) {}

    private final LogContext context;
    private final Runnable beforeUnlink;
    private final Deque<Dropped> waiting = new ArrayDeque<>(0);

    DroppedSegments(LogContext context, Runnable beforeUnlink) {
        this.beforeUnlink = beforeUnlink;
        this.context = context;
    }

    /** Removes a segment: renames its files now, frees their bytes later. */
    void add(Segment segment) throws IOException {
        addRenamed(segment, segment.files().renameAway(context.store()));
    }

    /** Adds a segment whose files are already renamed. */
    void addRenamed(Segment segment, Path renamed) {
        synchronized (waiting) {
            waiting.add(new Dropped(segment, renamed));
        }
    }

    /** Adds a segment whose file is only to be closed. */
    void addClosing(Segment segment) {
        synchronized (waiting) {
            waiting.add(new Dropped(segment, null));
        }
    }

    /** Closes and unlinks segments that no reader holds; true when none is left waiting. */
    boolean reap() {
        return reap(false);
    }

    /** As {@link #reap}, but the space of large files may return a little later. */
    void reapGradually() {
        reap(true);
    }

    private boolean reap(boolean gradually) {
        List<Dropped> closed = new ArrayList<>();
        boolean empty;
        synchronized (waiting) {
            for (Iterator<Dropped> all = waiting.iterator(); all.hasNext(); ) {
                Dropped next = all.next();
                if (next.segment().closeUnlessHeld()) {
                    all.remove();
                    closed.add(next);
                }
            }
            empty = waiting.isEmpty();
        }
        for (Dropped next : closed) {
            Path renamed = next.renamed();
            if (renamed != null) {
                beforeUnlink.run();
                unlink(renamed, gradually);
            }
        }
        return empty;
    }

    private void unlink(Path file, boolean gradually) {
        try {
            if (gradually) {
                context.store().deleteGradually(file);
            } else {
                context.store().delete(file);
            }
        } catch (IOException e) {
            LOGGER.warn("cannot delete {}: {}", file, e.getMessage());
        }
    }
}
