package io.mlog.embedded;

import java.io.IOException;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What the broker calls of the JDK and Java 17 does not have; the packing puts these calls in
 * place. A method has the name of the one that it stands for and takes its object first. Uses
 * nothing newer itself, which the packing checks.
 */
@SuppressWarnings("NonApiType") // The types are those of the calls that it stands for.
public final class Java17 {
    private Java17() {}

    /** For {@code java.lang.MatchException}. */
    public static final class NoMatch extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Thrown by switches whose value none of their cases takes. */
        public NoMatch(@Nullable String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Links a switch over patterns; Java 17 has a draft of this that refuses exact types. */
    public static CallSite typeSwitch(
            MethodHandles.Lookup caller, String name, MethodType type, Object... labels)
            throws ReflectiveOperationException {
        MethodHandle choose =
                MethodHandles.lookup()
                        .findStatic(
                                Java17.class,
                                "choose",
                                MethodType.methodType(
                                        int.class, Object.class, int.class, Object[].class));
        return new ConstantCallSite(
                MethodHandles.insertArguments(choose, 2, (Object) labels).asType(type));
    }

    /** The same over an enum, whose labels are the names of its constants. */
    public static CallSite enumSwitch(
            MethodHandles.Lookup caller, String name, MethodType type, Object... labels)
            throws ReflectiveOperationException {
        return typeSwitch(caller, name, type, labels);
    }

    @SuppressWarnings("UnusedMethod") // typeSwitch links it.
    private static int choose(@Nullable Object value, int from, Object[] labels) {
        if (value == null) {
            return -1;
        }
        for (int i = from; i < labels.length; i++) {
            if (matches(labels[i], value)) {
                return i;
            }
        }
        return labels.length;
    }

    /** A label is a type, a constant of an enum (in full, or its name alone), or a value. */
    private static boolean matches(Object label, Object value) {
        if (label instanceof Class<?> type) {
            return MethodType.methodType(type).wrap().returnType().isInstance(value);
        }
        if (value instanceof Enum<?> constant) {
            return label.equals(constant.name())
                    || constant.describeConstable().filter(label::equals).isPresent();
        }
        return value instanceof Character letter ? label.equals((int) letter) : label.equals(value);
    }

    /** Java 21. */
    public static int clamp(long value, int least, int most) {
        return (int) Math.min(most, Math.max(value, least));
    }

    /** Java 21. */
    public static long clamp(long value, long least, long most) {
        return Math.min(most, Math.max(value, least));
    }

    /** Java 19. */
    public static HashMap<Object, Object> newHashMap(int mappings) {
        return new HashMap<>((int) Math.ceil(mappings / 0.75));
    }

    /** Java 21. */
    public static Map.@Nullable Entry<Object, Object> pollFirstEntry(
            LinkedHashMap<Object, Object> map) {
        Iterator<Map.Entry<Object, Object>> entries = map.entrySet().iterator();
        if (!entries.hasNext()) {
            return null;
        }
        Map.Entry<Object, Object> first = entries.next();
        Map.Entry<Object, Object> copy = Map.entry(first.getKey(), first.getValue());
        entries.remove();
        return copy;
    }

    /** Java 21. */
    public static @Nullable Object putLast(
            LinkedHashMap<Object, Object> map, Object key, Object value) {
        Object before = map.remove(key);
        map.put(key, value);
        return before;
    }

    /** Java 21. */
    public static void addFirst(List<Object> list, Object element) {
        list.add(0, element);
    }

    /** Java 21. */
    public static Object getFirst(List<Object> list) {
        return list.get(atEnd(list, 0));
    }

    /** Java 21. */
    public static Object getLast(List<Object> list) {
        return list.get(atEnd(list, list.size() - 1));
    }

    private static int atEnd(List<Object> list, int index) {
        if (list.isEmpty()) {
            throw new NoSuchElementException();
        }
        return index;
    }

    /** Java 19. */
    public static void close(ExecutorService threads) {
        threads.shutdown();
        try {
            while (!threads.awaitTermination(1, TimeUnit.DAYS)) {
                threads.shutdown();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Executors were not closeable, but are closed as such: the JVM looks at an interface only when
     * it is called.
     */
    public static void close(AutoCloseable what) throws Exception {
        if ((Object) what instanceof ExecutorService threads) {
            close(threads);
        } else {
            what.close();
        }
    }

    /** Java 22. The text is an address and no name, so nobody is asked. */
    public static InetAddress ofLiteral(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("'" + address + "' is not an IP address", e);
        }
    }

    /** Java 22. The mapping ends with the garbage collector's next visit, not with the arena. */
    public static Mapping map(
            FileChannel file, FileChannel.MapMode mode, long position, long bytes, Arena arena)
            throws IOException {
        return file.map(mode, position, bytes)::isLoaded;
    }

    /** For {@code java.lang.foreign.Arena}. */
    public interface Arena extends AutoCloseable {
        /** Holds nothing. */
        static Arena ofConfined() {
            return () -> {};
        }

        @Override
        void close();
    }

    /** For {@code java.lang.foreign.MemorySegment}. */
    public interface Mapping {
        /** Whether the page cache has it. */
        boolean isLoaded();
    }

    /** Java 21. */
    public static ThreadBuilder ofPlatform() {
        return new Threads();
    }

    /** Java 21. A broker alone has few threads that would be virtual: daemons do. */
    public static ThreadBuilder ofVirtual() {
        return new Threads().daemon();
    }

    /** For the kinds of {@code Thread.Builder}. */
    public interface ThreadBuilder {
        /** Names one thread. */
        ThreadBuilder name(String name);

        /** Names several, with a number at the end. */
        ThreadBuilder name(String prefix, long start);

        /** Keeps no JVM alive. */
        ThreadBuilder daemon();

        /** Receives what a thread throws. */
        ThreadBuilder uncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler);

        /** Creates such threads. */
        ThreadFactory factory();

        /** Creates one. */
        Thread unstarted(Runnable task);

        /** Creates and starts one. */
        Thread start(Runnable task);
    }

    private static final class Threads implements ThreadBuilder {
        private String name = "";
        private @Nullable AtomicLong next;
        private boolean daemon;
        private Thread.@Nullable UncaughtExceptionHandler handler;

        @Override
        public ThreadBuilder name(String given) {
            name = given;
            return this;
        }

        @Override
        public ThreadBuilder name(String prefix, long start) {
            name = prefix;
            next = new AtomicLong(start);
            return this;
        }

        @Override
        public ThreadBuilder daemon() {
            daemon = true;
            return this;
        }

        @Override
        public ThreadBuilder uncaughtExceptionHandler(Thread.UncaughtExceptionHandler given) {
            handler = given;
            return this;
        }

        @Override
        public ThreadFactory factory() {
            AtomicLong number = next;
            return task -> {
                Thread thread =
                        new Thread(task, number == null ? name : name + number.getAndIncrement());
                thread.setDaemon(daemon);
                thread.setUncaughtExceptionHandler(handler);
                return thread;
            };
        }

        @Override
        public Thread unstarted(Runnable task) {
            return factory().newThread(task);
        }

        @Override
        public Thread start(Runnable task) {
            Thread thread = unstarted(task);
            thread.start();
            return thread;
        }
    }
}
