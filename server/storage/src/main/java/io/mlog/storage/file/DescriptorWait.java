package io.mlog.storage.file;

/**
 * Marks work that cannot be abandoned halfway, such as a truncation or a recovery. While the
 * calling thread does such work, {@link FileCache} waits for a file descriptor as long as it takes,
 * as the thread would wait for a slow disk, instead of throwing {@link NoDescriptorException}.
 */
public final class DescriptorWait {
    private static final ThreadLocal<Boolean> UNLIMITED = ThreadLocal.withInitial(() -> false);

    private DescriptorWait() {}

    /** Work with a result. */
    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        T run() throws E;
    }

    /** Work without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /** Runs the work on this thread and returns its result. */
    public static <T, E extends Exception> T call(Call<T, E> work) throws E {
        boolean before = UNLIMITED.get();
        UNLIMITED.set(true);
        try {
            return work.run();
        } finally {
            UNLIMITED.set(before);
        }
    }

    /** Runs the work on this thread. */
    public static <E extends Exception> void run(Action<E> work) throws E {
        DescriptorWait.<Boolean, E>call(() -> {
            work.run();
            return true;
        });
    }

    static boolean isUnlimited() {
        return UNLIMITED.get();
    }
}
