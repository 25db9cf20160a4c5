package io.mlog.broker;

import io.mlog.core.metadata.image.MetadataLevel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The version of this mlog. */
public final class Version {
    /**
     * The release, the newest metadata that it knows, and the build, such as {@code
     * 0.2.0+level3.1a2b3c4d5e}: brokers tell it to each other and show it to operators.
     */
    public static final String VERSION = read();

    private Version() {}

    private static String read() {
        try (InputStream in = Version.class.getResourceAsStream("version.txt")) {
            if (in == null) {
                throw new IllegalStateException("version.txt is missing from the jar");
            }
            List<String> lines =
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            return MetadataLevel.told(lines.get(0), lines.size() > 1 ? lines.get(1) : "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
