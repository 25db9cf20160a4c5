package io.mlog.test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads the broker and its libraries from the folder {@code mlog-broker} of this jar. Its parent
 * has the JDK only, so that nothing on the class path of the tests meets anything of the broker.
 * All brokers of a JVM share one.
 */
final class BrokerClasses extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final String FOLDER = "mlog-broker/";

    /** Made when there is first a broker. */
    private static final class Shared {
        static final BrokerClasses LOADER = new BrokerClasses();
    }

    private final JarFile jar;

    private BrokerClasses() {
        super("mlog-broker", ClassLoader.getPlatformClassLoader());
        URL self = BrokerClasses.class.getResource("BrokerClasses.class");
        try {
            URLConnection place = self == null ? null : self.openConnection();
            if (!(place instanceof JarURLConnection inJar)) {
                throw new IllegalStateException(
                        "mlog-test must be loaded from its jar, which contains the broker, but was loaded from "
                                + self);
            }
            // An own one, which nobody else can close.
            inJar.setUseCaches(false);
            jar = inJar.getJarFile();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the mlog-test jar", e);
        }
    }

    /** Brokers that have not started. */
    static ClusterEngine newCluster(int size, int firstPort, Map<String, String> settings) {
        return inside(() ->
                new ClusterEngine(
                        Class.forName("io.mlog.embedded.EmbeddedCluster", true, Shared.LOADER)
                                .getConstructor(int.class, int.class, Map.class)
                                .newInstance(size, firstPort, settings)));
    }

    static SecurityEngine newSecurity(boolean tls, Map<String, String> users, List<String> acls) {
        return inside(() ->
                new SecurityEngine(
                        Class.forName("io.mlog.embedded.EmbeddedSecurity", true, Shared.LOADER)
                                .getConstructor(boolean.class, Map.class, List.class)
                                .newInstance(tls, users, acls),
                        tls));
    }

    /** Calls the only public method of that name. */
    static @Nullable Object call(Object target, String name, Object... arguments) {
        return inside(() -> {
            for (Method method : target.getClass().getMethods()) {
                if (method.getName().equals(name)) {
                    return method.invoke(target, arguments);
                }
            }
            throw new NoSuchMethodException(name);
        });
    }

    private interface Step<T extends @Nullable Object> {
        T run() throws ReflectiveOperationException;
    }

    /** Libraries ask the thread for its class loader, and new threads inherit it. */
    private static <T extends @Nullable Object> T inside(Step<T> step) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Shared.LOADER);
        try {
            return step.run();
        } catch (InvocationTargetException e) {
            throw known(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the mlog-test jar is corrupt: " + e, e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** An exception whose class can be named outside. */
    private static RuntimeException known(@Nullable Throwable thrown) {
        return thrown instanceof IllegalArgumentException || thrown instanceof IllegalStateException
                ? (RuntimeException) thrown
                : new IllegalStateException("the broker failed: " + thrown, thrown);
    }

    /** Reads the jar itself: going through URLs costs a third of the first start. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        // Not named .class, so that scanners of the class path do not take them for classes.
        JarEntry entry = jar.getJarEntry(FOLDER + name.replace('.', '/') + ".classdata");
        if (entry == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = jar.getInputStream(entry)) {
            byte[] type = new byte[(int) entry.getSize()];
            int read = in.readNBytes(type, 0, type.length);
            return defineClass(name, type, 0, read, BrokerClasses.class.getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    protected @Nullable URL findResource(String name) {
        return jar.getJarEntry(FOLDER + name) == null
                ? null
                : BrokerClasses.class.getResource("/" + FOLDER + name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        URL found = findResource(name);
        return Collections.enumeration(found == null ? List.of() : List.of(found));
    }
}
