package io.mlog.storage.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Linux's {@code syncfs}. Linux reports each failed write once to every file that was open then, so
 * the directory is opened before the first write and stays open. Loaded only where it is used,
 * since it needs Java's foreign functions.
 */
@SuppressWarnings("restricted") // bin/mlog allows native access
final class LinuxWholeDisk implements WholeDisk {
    /** O_CLOEXEC: read-only, and not inherited by child processes. */
    private static final int HOW_TO_OPEN = 0x80000;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final SymbolLookup LIBRARY = LINKER.defaultLookup();
    private static final Linker.Option CAPTURES_ERRNO = Linker.Option.captureCallState("errno");
    private static final VarHandle ERRNO =
            Linker.Option.captureStateLayout()
                    .varHandle(MemoryLayout.PathElement.groupElement("errno"));
    private static final MethodHandle OPEN =
            LINKER.downcallHandle(
                    LIBRARY.find("open").orElseThrow(),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                    CAPTURES_ERRNO,
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle SYNCFS = ofDescriptor("syncfs");
    private static final MethodHandle CLOSE = ofDescriptor("close");

    private final Path directory;
    private final int descriptor;
    private final AtomicBoolean closed = new AtomicBoolean();

    private final LinuxMemory memory;

    private LinuxWholeDisk(Path directory, int descriptor, LinuxMemory memory) {
        this.directory = directory;
        this.descriptor = descriptor;
        this.memory = memory;
    }

    private static MethodHandle ofDescriptor(String name) {
        return LINKER.downcallHandle(
                LIBRARY.find(name).orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
                CAPTURES_ERRNO);
    }

    /** The file system of this directory. */
    static LinuxWholeDisk of(Path directory) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            int descriptor =
                    (int)
                            OPEN.invokeExact(
                                    state,
                                    arena.allocateFrom(directory.toAbsolutePath().toString()),
                                    HOW_TO_OPEN);
            if (descriptor < 0) {
                throw failed("opening", directory, state);
            }
            return new LinuxWholeDisk(directory, descriptor, new LinuxMemory());
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a native call threw an exception", e);
        }
    }

    @Override
    public void sync() throws IOException {
        call(SYNCFS, "syncing the file system of");
        // syncfs does nothing and returns 0 once an error has made the file system read-only.
        if (!Files.isWritable(directory)) {
            throw new IOException("the file system of " + directory + " has become read-only");
        }
    }

    @Override
    public long unwrittenBytes() throws IOException {
        return memory.unwrittenBytes();
    }

    /** Closes only once: the descriptor's number may belong to another file afterwards. */
    @Override
    public void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            memory.close();
            call(CLOSE, "closing");
        }
    }

    private void call(MethodHandle function, String what) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            if ((int) function.invokeExact(state, descriptor) != 0) {
                throw failed(what, directory, state);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a native call threw an exception", e);
        }
    }

    private static IOException failed(String what, Path directory, MemorySegment state) {
        return new IOException(
                "%s %s failed with errno %d"
                        .formatted(what, directory, (int) ERRNO.get(state, 0L)));
    }
}
