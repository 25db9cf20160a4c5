package io.mlog.cli.server;

import io.mlog.services.memory.BufferMemory;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the machine or container leaves for network buffers beside the heap and the JVM itself.
 * Reads the same sources as the JVM, because the management classes would slow down the start.
 *
 * @param limitBytes {@link Long#MAX_VALUE} if it is unknown
 */
record ProcessMemory(long limitBytes, long heapBytes) {
    /** Classes, compiled code, threads, and the fixed buffers of the journal and of uploads. */
    static final long JVM_BYTES = 152L << 20;

    /** The collector's tables take up to this part of the heap's size. */
    private static final int COLLECTOR_DIVISOR = 32;

    private static final Pattern MAX_RAM = Pattern.compile("-XX:MaxRAM=(\\d{1,18})([kKmMgGtT]?)");
    private static final Pattern MACHINE = Pattern.compile("MemTotal: +(\\d{1,18}) (k)");
    private static final Pattern CGROUP = Pattern.compile("(?m)^\\d+:(memory|):/(.*)$");

    /** A cgroup without a limit has {@code max} or a number of 19 digits. */
    private static final Pattern CGROUP_LIMIT = Pattern.compile("^(\\d{1,18})()$");

    static ProcessMemory now() {
        return new ProcessMemory(limitBytes(Path.of("/"), System.getenv()), maxHeapBytes());
    }

    /**
     * The option {@code -XX:MaxRAM}, or the lowest limit of the machine and the process's cgroups.
     */
    static long limitBytes(Path root, Map<String, String> environment) {
        String options =
                String.join(
                        " ",
                        environment.getOrDefault("JAVA_TOOL_OPTIONS", ""),
                        environment.getOrDefault("JDK_JAVA_OPTIONS", ""),
                        read(root.resolve("proc/self/cmdline")));
        long limit = lastSize(MAX_RAM, options);
        if (limit != Long.MAX_VALUE) {
            return limit;
        }
        limit = lastSize(MACHINE, read(root.resolve("proc/meminfo")));
        Matcher cgroup = CGROUP.matcher(read(root.resolve("proc/self/cgroup")));
        while (cgroup.find()) {
            Path mount = root.resolve("sys/fs/cgroup").resolve(cgroup.group(1));
            String file = cgroup.group(1).isEmpty() ? "memory.max" : "memory.limit_in_bytes";
            // A container may see its own cgroup at the top, whatever the path says.
            for (Path at = mount.resolve(cgroup.group(2));
                    at != null && at.startsWith(mount);
                    at = at.getParent()) {
                limit = Math.min(limit, lastSize(CGROUP_LIMIT, read(at.resolve(file))));
            }
        }
        return limit;
    }

    /** Negative if not even the heap and the JVM fit. */
    long offHeapBytes() {
        return limitBytes - heapBytes - heapBytes / COLLECTOR_DIVISOR - JVM_BYTES;
    }

    /** Whether there is no room for buffers that an allocator keeps after their use. */
    boolean isTight() {
        return offHeapBytes() < 4 * BufferMemory.MIN_BYTES;
    }

    /** Present if the smallest buffers do not fit. */
    Optional<String> warning() {
        long missingBytes = BufferMemory.MIN_BYTES - offHeapBytes();
        if (missingBytes <= 0) {
            return Optional.empty();
        }
        long leftMiB = (limitBytes - JVM_BYTES - BufferMemory.MIN_BYTES) >> 20;
        long fittingMiB = leftMiB * COLLECTOR_DIVISOR / (COLLECTOR_DIVISOR + 1);
        return Optional.of(
                "the heap, the network buffers and the JVM can need %d MiB together, but the machine or container has %d MiB, so the kernel may kill this broker under load: add memory%s"
                        .formatted(
                                Math.ceilDiv(limitBytes + missingBytes, 1 << 20),
                                limitBytes >> 20,
                                fittingMiB < 64 ? "" : ", or set MLOG_HEAP=" + fittingMiB + "m"));
    }

    /**
     * Netty sizes its pool by the heap and the number of CPUs, which can be large in a small
     * container. Must precede the first buffer.
     */
    void limitNettysPool() {
        long multiple = Math.max(1, offHeapBytes() / BufferMemory.MIN_BYTES);
        if (isTight()) {
            System.getProperties().putIfAbsent("io.netty.allocator.lowMemory", "true");
        }
        if (multiple < Runtime.getRuntime().availableProcessors()) {
            System.getProperties()
                    .putIfAbsent(
                            "io.netty.allocator.chunkReuseQueueCapacity",
                            Long.toString(2 * multiple));
        }
    }

    /**
     * The serial collector does not report a thirtieth of its heap. G1 needs as much for larger
     * tables.
     */
    private static long maxHeapBytes() {
        return (Runtime.getRuntime().maxMemory() / 29 * 30) >> 20 << 20;
    }

    /** The pattern's groups are a number and its unit. */
    private static long lastSize(Pattern pattern, String text) {
        long bytes = Long.MAX_VALUE;
        for (Matcher size = pattern.matcher(text); size.find(); ) {
            int power = " kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT));
            bytes = Long.parseLong(size.group(1)) << (10 * power);
        }
        return bytes;
    }

    private static String read(Path file) {
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException absent) {
            return "";
        }
    }
}
