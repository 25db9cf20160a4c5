package io.mlog.storage.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Knows the file systems on which one {@code syncfs} makes everything durable and reports failures.
 *
 * <p>ext4 with a journal and XFS do, from Linux 5.17 on. ext4 without a journal loses the sizes of
 * files, overlayfs reports success when a write has failed, and through FUSE nothing reaches the
 * disk. Linux reports failed writes from {@code syncfs} since 5.8, and failed journal commits since
 * 5.17.
 */
final class LinuxFileSystem {
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+).*");
    private static final Path JOURNALS = Path.of("/proc/fs/jbd2");
    private static final Path DEVICES = Path.of("/sys/dev/block");

    private LinuxFileSystem() {}

    /**
     * The reason why {@code syncfs} is not reliable for this directory's file system; empty when it
     * is.
     */
    static Optional<String> whyNotWhole(Path directory) {
        if (!System.getProperty("os.name").equals("Linux")
                || !isAtLeast(System.getProperty("os.version"), 5, 8)) {
            return Optional.of("syncfs reports write errors only on Linux 5.8 and later");
        }
        try {
            return switch (Files.getFileStore(directory).type()) {
                case "xfs", "btrfs" -> Optional.empty();
                case "ext4" ->
                        hasJournal(directory)
                                ? Optional.empty()
                                : Optional.of("no journal was found for the ext4 file system");
                case String other ->
                        Optional.of(
                                "the file system is %s, not ext4, xfs or btrfs".formatted(other));
            };
        } catch (IOException | UncheckedIOException e) {
            return Optional.of("the file system type cannot be determined: " + e.getMessage());
        }
    }

    /** Why a {@code syncfs} that makes everything durable may still miss a failure of the disk. */
    static Optional<String> whyFailuresAreMissed(Path directory) throws IOException {
        return whyFailuresAreMissed(
                System.getProperty("os.version"), Files.getFileStore(directory).type());
    }

    static Optional<String> whyFailuresAreMissed(String version, String type) {
        if (!isAtLeast(version, 5, 17)) {
            return Optional.of("before Linux 5.17, syncfs does not report a failed journal commit");
        }
        return type.equals("btrfs")
                ? Optional.of("on btrfs, syncfs reports success after a failed flush")
                : Optional.empty();
    }

    static boolean isAtLeast(String version, int leastMajor, int leastMinor) {
        Matcher numbers = VERSION.matcher(version);
        if (!numbers.matches()) {
            return false;
        }
        int major = Integer.parseInt(numbers.group(1));
        return major > leastMajor
                || (major == leastMajor && Integer.parseInt(numbers.group(2)) >= leastMinor);
    }

    /** Linux lists a journal in use as DEVICE-INODE. */
    private static boolean hasJournal(Path directory) throws IOException {
        long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
        Path link = DEVICES.resolve(major(device) + ":" + minor(device));
        if (!Files.exists(link) || !Files.isDirectory(JOURNALS)) {
            return false;
        }
        String name = link.toRealPath().getFileName().toString();
        try (Stream<Path> journals = Files.list(JOURNALS)) {
            return journals.anyMatch(
                    journal -> journal.getFileName().toString().startsWith(name + "-"));
        }
    }

    /** As glibc's gnu_dev_major. */
    static long major(long device) {
        return ((device >>> 8) & 0xfff) | ((device >>> 32) & ~0xfffL);
    }

    static long minor(long device) {
        return (device & 0xff) | ((device >>> 12) & ~0xffL);
    }
}
