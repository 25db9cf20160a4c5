package io.mlog.storage.file;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Real files whose descriptors are counted, and whose fsync can fail once, as on Linux. */
final class WatchedFiles {
    /** Files whose next fsync fails. A repetition succeeds. */
    final Set<Path> failNextFsync = ConcurrentHashMap.newKeySet();

    /** Files whose descriptor was closed with writes that no fsync had covered. */
    final List<Path> closedDirty = new CopyOnWriteArrayList<>();

    final AtomicInteger mostOpen = new AtomicInteger();
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger fsyncs = new AtomicInteger();

    /** The most descriptors of the process. */
    volatile int limit = Integer.MAX_VALUE;

    volatile Runnable duringFsync = () -> {};

    private final FileStore real = new RealFileStore();

    FileStore store() {
        return proxy(
                FileStore.class,
                (_, method, arguments) ->
                        method.getName().equals("open")
                                ? open((Path) arguments[0], (FileStore.Open) arguments[1])
                                : call(real, method, arguments));
    }

    private StoreFile open(Path path, FileStore.Open mode) throws IOException {
        if (open.get() >= limit) {
            throw new IOException(path + ": Too many open files");
        }
        StoreFile file = real.open(path, mode);
        mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
        AtomicLong changes = new AtomicLong();
        AtomicLong synced = new AtomicLong();
        return proxy(
                StoreFile.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("force")) {
                        fsync(path, changes.get(), synced);
                        return null;
                    }
                    Object result = call(file, method, arguments);
                    switch (method.getName()) {
                        case "write", "truncate" -> changes.incrementAndGet();
                        case "close" -> {
                            if (synced.get() != changes.get()) {
                                closedDirty.add(path);
                            }
                            open.decrementAndGet();
                        }
                        default -> {}
                    }
                    return result;
                });
    }

    private void fsync(Path path, long changesBefore, AtomicLong synced) throws IOException {
        fsyncs.incrementAndGet();
        synced.set(changesBefore);
        boolean fails = failNextFsync.remove(path);
        duringFsync.run();
        if (fails) {
            throw new IOException("Input/output error");
        }
    }

    private static @Nullable Object call(Object target, Method method, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
