package io.mlog.cli.records;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The pipe that this process writes to, seen from the writer's side: whether anybody reads it, and
 * what nobody has read yet. A write tells neither, as the system keeps 64 KiB. Linux only;
 * elsewhere there is none. Uses Java's foreign functions. One thread at a time.
 */
@SuppressWarnings("restricted") // bin/mlog allows native access
final class OutputPipe {
    private static final Path STDOUT = Path.of("/proc/self/fd/1");
    private static final int DESCRIPTOR = 1;
    private static final int TYPE_OF_FILE = 0170000;
    private static final int FIFO = 0010000;

    /** The request for the number of unread bytes. */
    private static final long FIONREAD = 0x541B;

    /** In the answer of {@code poll}: nobody has the pipe open for reading. */
    private static final short POLLERR = 8;

    private static final long REVENTS_POSITION = 6;

    private final MemorySegment memory = Arena.ofAuto().allocate(Long.BYTES, Long.BYTES);

    private OutputPipe() {}

    /** The pipe that stdout is; empty when it is something else. */
    static Optional<OutputPipe> stdout() {
        try {
            return Files.getAttribute(STDOUT, "unix:mode") instanceof Integer mode
                            && (mode & TYPE_OF_FILE) == FIFO
                    ? Optional.of(new OutputPipe())
                    : Optional.empty();
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Whether the last reader has closed the pipe or ended. */
    boolean isAbandoned() {
        memory.set(ValueLayout.JAVA_LONG, 0, 0);
        memory.set(ValueLayout.JAVA_INT, 0, DESCRIPTOR);
        try {
            int ready = (int) Calls.POLL.invokeExact(memory, 1L, 0);
            return ready > 0
                    && (memory.get(ValueLayout.JAVA_SHORT, REVENTS_POSITION) & POLLERR) != 0;
        } catch (Throwable e) {
            throw new AssertionError("a call of C throws nothing", e);
        }
    }

    /** Bytes that were written and not read yet. */
    int unreadBytes() {
        memory.set(ValueLayout.JAVA_LONG, 0, 0);
        try {
            int status = (int) Calls.IOCTL.invokeExact(DESCRIPTOR, FIONREAD, memory);
            return status == 0 ? memory.get(ValueLayout.JAVA_INT, 0) : 0;
        } catch (Throwable e) {
            throw new AssertionError("a call of C throws nothing", e);
        }
    }

    /** Linked when first called, which takes some ms. */
    private static final class Calls {
        private static final Linker LINKER = Linker.nativeLinker();
        private static final MethodHandle POLL =
                LINKER.downcallHandle(
                        LINKER.defaultLookup().find("poll").orElseThrow(),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));
        private static final MethodHandle IOCTL =
                LINKER.downcallHandle(
                        LINKER.defaultLookup().find("ioctl").orElseThrow(),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.ADDRESS),
                        Linker.Option.firstVariadicArg(2));

        private Calls() {}
    }
}
