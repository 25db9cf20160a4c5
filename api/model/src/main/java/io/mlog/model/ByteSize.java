package io.mlog.model;

import java.util.List;
import java.util.Locale;

/**
 * The format of a measured size in commands and findings. The console has the same format.
 *
 * @hidden For mlog's own modules.
 */
public final class ByteSize {
    private static final List<String> UNITS = List.of("B", "KB", "MB", "GB", "TB");

    private ByteSize() {}

    /** For example {@code 512 B}, {@code 1.5 GB} or {@code 20 GB}. */
    public static String of(long bytes) {
        double scaled = (double) bytes;
        int unit = 0;
        while (scaled >= 999.5 && unit < UNITS.size() - 1) {
            scaled /= 1000;
            unit++;
        }
        return unit > 0 && scaled < 9.95
                ? String.format(Locale.ROOT, "%.1f %s", scaled, UNITS.get(unit))
                : Math.round(scaled) + " " + UNITS.get(unit);
    }
}
