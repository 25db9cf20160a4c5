package io.mlog.storage.file;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many file descriptors this process may have, and how many it had open at one moment.
 *
 * @param limit {@link Integer#MAX_VALUE} when the system has none
 */
public record ProcessDescriptors(int limit, int open) {
    private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,18})");

    /** Reads /proc where it exists, since the management classes slow down the start. */
    public static ProcessDescriptors now() {
        try (FileInputStream in = new FileInputStream("/proc/self/limits")) {
            Matcher limit = LIMIT.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            String[] open = new File("/proc/self/fd").list();
            return limit.find() && open != null
                    ? of(Long.parseLong(limit.group(1)), open.length)
                    : fromManagement();
        } catch (IOException notLinux) {
            return fromManagement();
        }
    }

    private static ProcessDescriptors fromManagement() {
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean unix
                ? of(unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount())
                : of(Integer.MAX_VALUE, 0);
    }

    private static ProcessDescriptors of(long limit, long open) {
        return new ProcessDescriptors(
                limit <= 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE),
                (int) open);
    }
}
