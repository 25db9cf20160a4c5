package io.mlog.embedded.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;

class ForJava17Test {
    private Java17Api api;
    private ForJava17 forJava17;

    @BeforeEach
    void open() throws IOException {
        api = Java17Api.ofThisJdk();
        forJava17 = new ForJava17(api);
    }

    @AfterEach
    void close() throws IOException {
        api.close();
    }

    sealed interface Shape {
        record Square(int side) implements Shape {}

        record Box(Shape inner, int border) implements Shape {}
    }

    /** Uses what came after Java 17. */
    public static final class Newer implements Supplier<String> {
        @Override
        public String get() {
            List<Object> said = new ArrayList<>(List.of("first", "last"));
            said.add(said.getFirst());
            said.add(said.getLast());
            said.add(size(new Shape.Box(new Shape.Square(3), 2)));
            said.add(size(new Shape.Square(Math.clamp(70L, 1, 5))));
            said.add(unit(TimeUnit.HOURS));
            LinkedHashMap<String, Integer> map = new LinkedHashMap<>();
            map.put("a", 1);
            map.put("b", 2);
            said.add(map.pollFirstEntry());
            said.add(counted());
            return said + " " + map;
        }

        private static int size(Shape shape) {
            return switch (shape) {
                case Shape.Square(int side) when side > 4 -> -side;
                case Shape.Square(int side) -> side;
                case Shape.Box(Shape.Square(int side), int border) -> side + border;
                case Shape.Box _ -> 0;
            };
        }

        private static String unit(Object unit) {
            return switch (unit) {
                case TimeUnit.SECONDS -> "s";
                case TimeUnit.HOURS -> "h";
                case TimeUnit _ -> "other";
                default -> "none";
            };
        }

        /** Closing waits for the task, as a closeable and as an executor. */
        private static int counted() {
            AtomicInteger done = new AtomicInteger();
            try (ExecutorService threads =
                    Executors.newSingleThreadExecutor(Thread.ofVirtual().name("test").factory())) {
                threads.execute(done::incrementAndGet);
            }
            closeAll(List.of(Executors.newSingleThreadExecutor()));
            return done.get();
        }

        private static <T extends AutoCloseable> void closeAll(List<T> all) {
            for (AutoCloseable each : all) {
                try {
                    each.close();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }

    @Test
    void aRewrittenClassDoesTheSame() throws Exception {
        Map<String, byte[]> types = new LinkedHashMap<>();
        for (Class<?> type :
                List.of(Newer.class, Shape.class, Shape.Square.class, Shape.Box.class)) {
            types.put(type.getName(), forJava17.rewritten(bytes(type)));
        }
        forJava17.requireNothingMissing();

        Supplier<?> rewritten =
                (Supplier<?>)
                        new Loader(types)
                                .loadClass(Newer.class.getName())
                                .getConstructor()
                                .newInstance();
        assertThat(rewritten.getClass()).isNotSameAs(Newer.class);
        assertThat(rewritten.get()).isEqualTo(new Newer().get());
        assertThat(types.values())
                .allMatch(type -> new ClassReader(type).readUnsignedShort(6) == Opcodes.V17);
    }

    /** Uses what has no replacement. */
    static final class TooNew {
        static List<String> backwards(List<String> list) {
            return list.reversed();
        }
    }

    @Test
    void whatHasNoReplacementEndsThePackingWithItsName() throws Exception {
        forJava17.rewritten(bytes(TooNew.class));

        assertThatThrownBy(forJava17::requireNothingMissing)
                .hasMessageContaining("java/util/List.reversed()")
                .hasMessageContaining("TooNew")
                .hasMessageContaining("io.mlog.embedded.Java17");
    }

    static byte[] bytes(Class<?> type) throws IOException {
        String name = type.getName().replace('.', '/') + ".class";
        try (InputStream in = ClassLoader.getSystemResourceAsStream(name)) {
            return in.readAllBytes();
        }
    }

    /** Has these classes itself, and everything else from above. */
    static final class Loader extends ClassLoader {
        private final Map<String, byte[]> types;

        Loader(Map<String, byte[]> types) {
            super(ForJava17Test.class.getClassLoader());
            this.types = types;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                byte[] type = types.get(name);
                if (type == null) {
                    return super.loadClass(name, resolve);
                }
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? defineClass(name, type, 0, type.length) : loaded;
            }
        }
    }
}
