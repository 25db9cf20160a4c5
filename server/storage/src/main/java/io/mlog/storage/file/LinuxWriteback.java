package io.mlog.storage.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the writeback of a file with Linux's {@code sync_file_range}. The functions are linked at
 * the first call. Any thread.
 *
 * <p>Only the flag {@code SYNC_FILE_RANGE_WRITE} is used. The flags that wait would return a
 * writeback error and mark it as reported, so that a later fsync could miss it.
 *
 * <p>No public API reveals the descriptor of a channel, so each call opens the file for reading. If
 * the name refers to another file by then, that file is written back early, which is harmless.
 *
 * <p>The embedded broker omits the classes of this package whose names start with {@code Linux} or
 * {@code Real}.
 */
final class LinuxWriteback {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxWriteback.class);

    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    /** Null on other systems. */
    private static final @Nullable Functions LIBC = link();

    private record Functions(MethodHandle open, MethodHandle syncFileRange, MethodHandle close) {}

    private LinuxWriteback() {}

    /** See {@link StoreFile#startWriteback}. */
    static boolean start(Path file, long position, long bytes) {
        if (LIBC == null) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int)
                            LIBC.open()
                                    .invokeExact(
                                            arena.allocateFrom(file.toString()), O_RDONLY_CLOEXEC);
            if (descriptor < 0) {
                return false;
            }
            int result =
                    (int)
                            LIBC.syncFileRange()
                                    .invokeExact(
                                            descriptor, position, bytes, SYNC_FILE_RANGE_WRITE);
            LIBC.close().invokeExact(descriptor);
            return result == 0;
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no exception", e);
        }
    }

    private static @Nullable Functions link() {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return null;
        }
        try {
            return new Functions(
                    function(
                            "open",
                            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                            Linker.Option.firstVariadicArg(2)),
                    function(
                            "sync_file_range",
                            FunctionDescriptor.of(
                                    JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)),
                    function("close", FunctionDescriptor.ofVoid(JAVA_INT)));
        } catch (RuntimeException | LinkageError e) {
            LOG.info("sync_file_range is not available, so only fsyncs write files back", e);
            return null;
        }
    }

    @SuppressWarnings("restricted") // bin/mlog allows native access.
    static MethodHandle function(
            String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }
}
