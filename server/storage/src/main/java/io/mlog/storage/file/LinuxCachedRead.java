package io.mlog.storage.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.FileDescriptor;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads from the page cache with Linux's {@code preadv2} and {@code RWF_NOWAIT}, which fails
 * instead of waiting for the disk (decision 12). The function is linked at the first call. Any
 * thread.
 *
 * <p>No public API reveals the descriptor of a channel, and a second descriptor for each segment
 * would halve the file cache. So {@code sun.misc.Unsafe} reads the channel's field. If the JVM
 * denies that, the result is {@link Result#UNSUPPORTED}.
 */
final class LinuxCachedRead {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxCachedRead.class);

    private static final int RWF_NOWAIT = 8;
    private static final int EAGAIN = 11;

    /** The position of {@code errno} after the {@code iovec}, in a thread's {@link #ARGUMENTS}. */
    private static final long ERRNO_AT = 2 * Long.BYTES;

    private static final ThreadLocal<MemorySegment> ARGUMENTS =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(JAVA_LONG, 3));

    /** Null on other systems. */
    private static final @Nullable Functions LINKED = link();

    private record Functions(Class<?> channelType, MethodHandle descriptor, MethodHandle preadv2) {}

    enum Result {
        READ,
        NOT_CACHED,
        /** The JVM, the kernel or the file system lacks such reads. */
        UNSUPPORTED
    }

    private LinuxCachedRead() {}

    /** See {@link StoreFile#readCached}. */
    static Result read(FileChannel channel, ByteBuffer target, long position) {
        if (LINKED == null || channel.getClass() != LINKED.channelType() || !target.isDirect()) {
            return Result.UNSUPPORTED;
        }
        MemorySegment vector = ARGUMENTS.get();
        vector.setAtIndex(JAVA_LONG, 0, MemorySegment.ofBuffer(target).address());
        vector.setAtIndex(JAVA_LONG, 1, target.remaining());
        MemorySegment errno = vector.asSlice(ERRNO_AT);
        long count;
        try {
            int descriptor = (int) LINKED.descriptor().invokeExact((Object) channel);
            count =
                    (long)
                            LINKED.preadv2()
                                    .invokeExact(
                                            errno, descriptor, vector, 1, position, RWF_NOWAIT);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no exception", e);
        } finally {
            Reference.reachabilityFence(target);
        }
        if (count < 0 && errno.get(JAVA_INT, 0) != EAGAIN) {
            return Result.UNSUPPORTED;
        }
        // If the channel was closed during the call, the descriptor may be that of another file.
        if (count < target.remaining() || !channel.isOpen()) {
            return Result.NOT_CACHED;
        }
        target.position(target.limit());
        return Result.READ;
    }

    private static @Nullable Functions link() {
        if (!"Linux".equals(System.getProperty("os.name")) || ADDRESS.byteSize() != Long.BYTES) {
            return null;
        }
        try {
            Class<?> channelType = Class.forName("sun.nio.ch.FileChannelImpl");
            return new Functions(
                    channelType,
                    MethodHandles.filterReturnValue(
                            getter(channelType, "getObject", Object.class),
                            getter(FileDescriptor.class, "getInt", int.class)),
                    LinuxWriteback.function(
                            "preadv2",
                            FunctionDescriptor.of(
                                    JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG, JAVA_INT),
                            Linker.Option.captureCallState("errno")));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            LOG.info(
                    "preadv2 is not available, so mincore checks the page cache: {}", e.toString());
            return null;
        }
    }

    /** Reads the field {@code fd} of an instance of {@code owner}. */
    private static MethodHandle getter(Class<?> owner, String method, Class<?> type)
            throws ReflectiveOperationException {
        Field field = owner.getDeclaredField("fd");
        if (!type.isAssignableFrom(field.getType())) {
            throw new NoSuchFieldException(field + " is not of type " + type);
        }
        Class<?> unsafeType = Class.forName("sun.misc.Unsafe");
        Field instance = unsafeType.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object offset =
                unsafeType.getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
        MethodHandle get =
                MethodHandles.publicLookup()
                        .bind(
                                unsafe,
                                method,
                                MethodType.methodType(type, Object.class, long.class));
        return MethodHandles.insertArguments(get, 1, offset);
    }
}
