package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.Damage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a log can still be used, and what was found damaged in it. A log that is offline stays so
 * for the rest of the process's life: what the disk holds after a failed write or fsync is unknown
 * until the next start has read it. Any thread.
 */
final class LogHealth {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogHealth.class);

    private static final int KEPT_DAMAGES = 100;

    private final TopicPartition name;
    private final AtomicBoolean anyUnsound;
    private final Deque<Damage> damages = new ArrayDeque<>(0);
    private volatile @Nullable MlogException refusal;
    private volatile boolean damaged;
    private volatile long reports;

    /**
     * Healthy at first.
     *
     * @param anyUnsound set when this log goes offline or is found damaged
     */
    LogHealth(TopicPartition name, AtomicBoolean anyUnsound) {
        this.name = name;
        this.anyUnsound = anyUnsound;
    }

    /** Throws the refusal when the log is offline. */
    void check() {
        MlogException present = refusal;
        if (present != null) {
            throw present;
        }
    }

    /** Takes the log offline, unless it is already, and returns the refusal to throw. */
    MlogException fail(String what, IOException cause) {
        LOGGER.error("taking the log of {} offline: {}", name, what, cause);
        MlogException answer =
                refuse(
                        ErrorCode.STORAGE_ERROR,
                        "the log of "
                                + name
                                + " is offline because "
                                + what
                                + ": "
                                + cause.getMessage()
                                + "; repair the disk and restart the broker");
        anyUnsound.set(true);
        return answer;
    }

    /** Takes the log offline with this answer to every request, unless it is offline already. */
    synchronized MlogException refuse(ErrorCode code, String message) {
        MlogException present = refusal;
        if (present == null) {
            present = new MlogException(code, message);
            refusal = present;
        }
        return present;
    }

    Optional<String> offlineReason() {
        return Optional.ofNullable(refusal).map(MlogException::reason);
    }

    /** Notes damage and returns the refusal for reads of the damaged part. */
    MlogException damaged(Damage damage) {
        boolean fresh;
        synchronized (damages) {
            fresh = !damages.contains(damage);
            if (fresh) {
                if (damages.size() == KEPT_DAMAGES) {
                    damages.removeFirst();
                }
                damages.addLast(damage);
                reports = reports() + 1;
            }
            damaged = true;
        }
        anyUnsound.set(true);
        if (fresh) {
            LOGGER.error("the log of {} is corrupt: {}", name, damage);
        }
        return new MlogException(
                ErrorCode.CORRUPT_MESSAGE,
                "the log of "
                        + name
                        + " is corrupt, and this broker cannot serve the affected records: "
                        + damage);
    }

    /** Clears the notes: no damaged record is left in the log. */
    void whole() {
        synchronized (damages) {
            damages.clear();
        }
        damaged = false;
    }

    /** Removes the notes of corruption that was repaired or has left the log. */
    void forget(Predicate<Damage> repaired) {
        synchronized (damages) {
            damages.removeIf(repaired);
            damaged = !damages.isEmpty();
        }
    }

    /** Rises whenever corruption is found that is not noted yet. */
    long reports() {
        return reports;
    }

    /** Whether the log contains damage that was found and not removed since. */
    boolean isDamaged() {
        return damaged;
    }

    List<Damage> damages() {
        synchronized (damages) {
            return List.copyOf(damages);
        }
    }
}
