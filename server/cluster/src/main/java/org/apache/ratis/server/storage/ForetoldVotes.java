package org.apache.ratis.server.storage;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Ratis's file of term and vote, with a listener that is called before each change is written.
 * Ratis 3.3.1 writes the file without a checksum and has no such listener.
 *
 * <p>A candidate writes the file without the lock that guards the other writes (RATIS-2761). The
 * monitor therefore orders the writes, and an outdated write is dropped.
 */
public final class ForetoldVotes extends RaftStorageMetadataFileImpl {
    private static final Field META_FILE = field(RaftStorageImpl.class, "metaFile");
    private static final Field REFERENCE = field(RaftStorageImpl.MetaFile.class, "ref");

    private final Listener listener;
    private final Runnable failed;

    /** Called for each change. */
    @FunctionalInterface
    public interface Listener {
        /** The node makes no promise to others before this returns, and none when it fails. */
        void changing(long term, String votedFor) throws IOException;
    }

    private ForetoldVotes(File file, Listener listener, Runnable failed) {
        super(file);
        this.listener = listener;
        this.failed = failed;
    }

    /**
     * Calls {@code listener} for every change in the storage from now on.
     *
     * @param failed called when a change cannot be stored; must not block
     */
    public static void tell(RaftStorage storage, Listener listener, Runnable failed) {
        RaftStorageImpl impl = (RaftStorageImpl) storage;
        try {
            @SuppressWarnings("unchecked") // as it is declared there
            AtomicReference<RaftStorageMetadataFileImpl> file =
                    (AtomicReference<RaftStorageMetadataFileImpl>)
                            REFERENCE.get(META_FILE.get(impl));
            file.set(new ForetoldVotes(impl.getStorageDir().getMetaFile(), listener, failed));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the vote file of Apache Ratis cannot be accessed", e);
        }
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        try {
            if (supersedes(next, getMetadata())) {
                listener.changing(next.getTerm(), next.getVotedFor().toString());
                super.persist(next);
            }
        } catch (IOException | RuntimeException e) {
            failed.run();
            throw e;
        }
    }

    private static boolean supersedes(RaftStorageMetadata next, RaftStorageMetadata stored) {
        return next.getTerm() == stored.getTerm()
                ? !next.equals(stored) && !next.getVotedFor().toString().isEmpty()
                : next.getTerm() > stored.getTerm();
    }

    private static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("incompatible version of Apache Ratis", e);
        }
    }
}
