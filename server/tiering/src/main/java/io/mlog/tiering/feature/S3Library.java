package io.mlog.tiering.feature;

import io.mlog.config.ConfigRefusedException;
import io.mlog.storage.remote.Bucket;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the S3 client from the directory {@code s3} next to the broker's jar. Its 30 jars are not
 * on the class path, where every process would pay for them with file descriptors, memory and start
 * time. Without that directory, the client is looked up on the class path.
 */
final class S3Library extends URLClassLoader {
    private static final String PACKAGE = "io.mlog.s3.";
    private static final String CONNECTOR = PACKAGE + "S3Connector";

    static {
        registerAsParallelCapable();
    }

    private static final S3Library INSTANCE = new S3Library(jars());

    private S3Library(List<URL> jars) {
        super("s3", jars.toArray(URL[]::new), S3Library.class.getClassLoader());
    }

    static void requirePresent() {
        if (INSTANCE.getResource(CONNECTOR.replace('.', '/') + ".class") == null) {
            throw new ConfigRefusedException(
                    "an s3:// store requires the S3 client, which is missing from dist/lib/s3: reinstall mlog");
        }
    }

    static Bucket.Connector connector() throws IOException {
        requirePresent();
        try {
            return INSTANCE.loadClass(CONNECTOR)
                    .asSubclass(Bucket.Connector.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError broken) {
            throw new IOException(
                    "the S3 client in dist/lib/s3 is incomplete: reinstall mlog (" + broken + ")",
                    broken);
        }
    }

    /**
     * The client's classes must come from the loader that has the SDK, even if the parent has them.
     */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE) || getURLs().length == 0) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    private static List<URL> jars() {
        CodeSource source = S3Library.class.getProtectionDomain().getCodeSource();
        URL own = source == null ? null : source.getLocation();
        if (own == null || !own.getProtocol().equals("file")) {
            return List.of();
        }
        try {
            File[] files = new File(new File(own.toURI()).getParentFile(), "s3").listFiles();
            List<URL> jars = new ArrayList<>();
            for (File file : files == null ? new File[0] : files) {
                if (file.getName().endsWith(".jar")) {
                    jars.add(file.toURI().toURL());
                }
            }
            return List.copyOf(jars);
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException notAPath) {
            return List.of();
        }
    }
}
