package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.SnappyError;

/**
 * Access to the codec libraries, so that a library that cannot be loaded on this machine makes only
 * its own codec unsupported. They are loaded when their codec is first used.
 */
final class NativeCodec {
    /** A call into a library. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** Producers get only an error code, so the cause is logged once. */
    private static final Set<Codec> REPORTED = ConcurrentHashMap.newKeySet();

    private NativeCodec() {}

    /**
     * Calls into the library of {@code codec}.
     *
     * @throws MlogException UNSUPPORTED_COMPRESSION_TYPE when the library cannot be loaded
     */
    static <T> T call(Codec codec, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (LinkageError | SnappyError e) {
            String message =
                    "the broker cannot load the native library for %s (%s). If its temporary directory is read-only or noexec, restart it with MLOG_JVM_OPTS=-Djava.io.tmpdir=DIR; or use another compression type"
                            .formatted(
                                    codec.name().toLowerCase(Locale.ROOT),
                                    e.toString().lines().findFirst().orElse(""));
            if (REPORTED.add(codec)) {
                LoggerFactory.getLogger(NativeCodec.class).error(message);
            }
            throw new MlogException(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message);
        }
    }
}
