package io.mlog.scale.cost;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Marks a thread, and all threads that it starts, as working for a test class or for a broker in
 * the test's JVM.
 *
 * <p>The mark is the thread's context class loader, because new threads inherit that, and other
 * threads can read it. An owner loads no classes itself. Its parent can be another owner.
 */
public abstract class ThreadOwner extends ClassLoader {
    /** Creates an owner within the owners of the current thread. */
    protected ThreadOwner() {
        super(Thread.currentThread().getContextClassLoader());
    }

    /** Returns the thread's innermost owner of this type. */
    public static <T extends ThreadOwner> Optional<T> of(Thread thread, Class<T> type) {
        ClassLoader loader = thread.getContextClassLoader();
        while (loader != null && !type.isInstance(loader)) {
            loader = loader.getParent();
        }
        return Optional.ofNullable(type.cast(loader));
    }

    /** Returns all platform threads of the JVM. */
    public static List<Thread> liveThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount() + 64];
        return Arrays.asList(threads).subList(0, root.enumerate(threads));
    }

    /** The time during which a thread works for an owner. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** Marks the current thread until the result is closed. */
    public final Scope enter() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        return () -> thread.setContextClassLoader(before);
    }
}
