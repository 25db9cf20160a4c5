package io.mlog.cli.server;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * The C library's heap. It keeps freed small buffers resident, but cannot always use them for a
 * large one.
 */
final class NativeHeap {
    @SuppressWarnings("restricted") // bin/mlog allows native access.
    private static final Optional<MethodHandle> TRIM =
            Linker.nativeLinker()
                    .defaultLookup()
                    .find("malloc_trim")
                    .map(function ->
                            Linker.nativeLinker()
                                    .downcallHandle(
                                            function,
                                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG)));

    private NativeHeap() {}

    /** Returns the free pages to the operating system. Only glibc has this function. Any thread. */
    static void trim() {
        try {
            if (TRIM.isPresent()) {
                TRIM.get().invokeExact(0L);
            }
        } catch (Throwable e) {
            throw new AssertionError("malloc_trim throws no exception", e);
        }
    }
}
