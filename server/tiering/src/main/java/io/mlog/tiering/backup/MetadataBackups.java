package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the metadata whenever it has changed. The controller calls it at intervals. Any thread.
 */
public final class MetadataBackups {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataBackups.class);

    private final RemoteObjects objects;
    private final Executor workers;
    private final InstantSource clock;
    private final BackupCipher cipher;
    private final AtomicBoolean warnedOfUsers = new AtomicBoolean();
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile long savedIndex = -1;

    /** When the store was first found to lack the present metadata; 0 while it has it. */
    private volatile long behindSinceMs;

    private volatile String problem = "";

    public MetadataBackups(
            RemoteObjects objects, Executor workers, InstantSource clock, BackupCipher cipher) {
        this.objects = objects;
        this.workers = workers;
        this.clock = clock;
        this.cipher = cipher;
    }

    /** Starts the upload of {@code image}, unless it is stored or an upload is in progress. */
    public void offer(MetadataImage image) {
        if (image.appliedIndex() != savedIndex && busy.compareAndSet(false, true)) {
            behindSinceMs = behindSinceMs == 0 ? clock.millis() : behindSinceMs;
            workers.execute(() -> save(image));
        } else if (checking.compareAndSet(false, true)) {
            workers.execute(this::checkSaved);
        }
    }

    /** An idle cluster would otherwise never replace a backup that someone else has deleted. */
    private void checkSaved() {
        long index = savedIndex;
        try {
            if (index >= 0
                    && Backup.list(objects.store(), objects.cluster()).stream()
                            .noneMatch(backup -> backup.index() >= index)) {
                LOG.warn(
                        "backup {} of the metadata is missing from the remote store, and will be written again",
                        index);
                savedIndex = -1;
            }
        } catch (IOException failure) {
            LOG.debug("the backups in the remote store cannot be listed", failure);
        } finally {
            checking.set(false);
        }
    }

    private void save(MetadataImage image) {
        try {
            BackupContents contents = BackupContents.of(image, cipher);
            if (contents.lacksUsers() && warnedOfUsers.compareAndSet(false, true)) {
                LOG.warn(
                        "users are left out of the backup in the remote store, because their credentials cannot be encrypted: set cluster-key");
            }
            new Backup(image.clusterId(), image.appliedIndex(), clock.millis())
                    .write(objects.store(), contents);
            savedIndex = image.appliedIndex();
            resign();
        } catch (IOException | RuntimeException failure) {
            if (problem.isEmpty()) {
                LOG.warn(
                        "the metadata cannot be backed up in the remote store (will retry): {}",
                        failure.getMessage());
            }
            problem = String.valueOf(failure.getMessage());
        } finally {
            busy.set(false);
        }
    }

    /** This broker has nothing to back up, for example because another one is the controller. */
    public void resign() {
        behindSinceMs = 0;
        problem = "";
    }

    /** How long the backup has been overdue; 0 if it is not. */
    public long lagMs() {
        long since = behindSinceMs;
        return since == 0 ? 0 : Math.max(0, clock.millis() - since);
    }

    /** The index of the last image that this broker has stored; -1 if there is none. */
    public long savedIndex() {
        return savedIndex;
    }

    /** Why the last backup failed; empty if it did not. */
    public String problem() {
        return problem;
    }
}
