package io.mlog.broker.topics;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Combines items about many partitions into one command of the metadata log: the items of a few
 * milliseconds, and all that come while a command is in flight.
 *
 * <p>Guarded by its monitor, under which nothing is sent. Bounded: only the newest item for each
 * partition, and one command at a time.
 *
 * @param <T> an item about one partition
 */
final class GatheredCommands<T> {
    private static final long GATHER_MS = 2;

    private final MetadataLog log;
    private final Timer timer;
    private final Function<List<T>, MetadataCommand> command;
    private final Answered<T> answered;
    private final Map<TopicIdPartition, T> pending = new LinkedHashMap<>();

    /** Whether a command is in flight or about to be sent. */
    private boolean busy;

    /** Receives the outcome of a command: either {@code result} or {@code failure} is set. */
    interface Answered<T> {
        void by(List<T> said, @Nullable CommandResult result, @Nullable Throwable failure);
    }

    GatheredCommands(
            MetadataLog log,
            Timer timer,
            Function<List<T>, MetadataCommand> command,
            Answered<T> answered) {
        this.log = log;
        this.timer = timer;
        this.command = command;
        this.answered = answered;
    }

    /** Adds an item to send soon; replaces an earlier one for that partition. Any thread. */
    void add(TopicIdPartition partition, T what) {
        put(partition, what, true);
    }

    /** The same, unless there is a newer item for that partition. */
    void addAgain(TopicIdPartition partition, T what) {
        put(partition, what, false);
    }

    private void put(TopicIdPartition partition, T what, boolean isNewer) {
        boolean first;
        synchronized (this) {
            pending.merge(partition, what, (before, now) -> isNewer ? now : before);
            first = !busy;
            busy = true;
        }
        if (first) {
            timer.after(GATHER_MS, this::send);
        }
    }

    private void send() {
        List<T> next = take();
        if (!next.isEmpty()) {
            log.submit(command.apply(next))
                    .whenComplete((result, failure) -> {
                        answered.by(next, result, failure);
                        send();
                    });
        }
    }

    /**
     * Takes the items of the next command; when there are none, the next {@link #add} starts the
     * wait again.
     */
    private synchronized List<T> take() {
        List<T> next = new ArrayList<>();
        Iterator<T> all = pending.values().iterator();
        while (all.hasNext() && next.size() < MetadataLimits.CHANGES_AT_ONCE) {
            next.add(all.next());
            all.remove();
        }
        busy = !next.isEmpty();
        return next;
    }
}
