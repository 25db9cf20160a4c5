package io.mlog.systemtests.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A Java agent that fills a broker's heap with small objects, like the state of many clients. */
public final class HeapBallast {
    /** A map node, its slot, a string with its array, and a boxed number. */
    private static final int ENTRY_BYTES = 112;

    private static final int ENTRIES_PER_MAP = 1024;
    private static final List<Map<String, Long>> LIVE = new ArrayList<>();

    private HeapBallast() {}

    /** Writes the agent's jar, and returns the JVM option that fills that much of the heap. */
    public static String option(Path directory, int percent) throws IOException {
        Path jar = directory.resolve("ballast.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", HeapBallast.class.getName());
        String file = HeapBallast.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in =
                        Objects.requireNonNull(HeapBallast.class.getResourceAsStream("/" + file))) {
            out.putNextEntry(new JarEntry(file));
            in.transferTo(out);
        }
        return "-javaagent:" + jar + "=" + percent;
    }

    /** Called by the broker's JVM. */
    public static void premain(String percent) {
        long entries =
                Runtime.getRuntime().maxMemory() * Integer.parseInt(percent) / 100 / ENTRY_BYTES;
        for (long entry = 0; entry < entries; entry++) {
            if (entry % ENTRIES_PER_MAP == 0) {
                LIVE.add(new HashMap<>());
            }
            LIVE.getLast().put(Long.toString(entry), entry);
        }
    }
}
