package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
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
            if (REPORTED.add(codec)) {
                LoggerFactory.getLogger(NativeCodec.class)
                        .error(
                                "cannot load the library for {}, so records with that compression are rejected: {}. If the temporary directory is read-only or noexec, set MLOG_JVM_OPTS=-Djava.io.tmpdir=DIR",
                                codec,
                                e.toString());
            }
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "the library for "
                            + codec
                            + " cannot be loaded by this broker ("
                            + e
                            + "); use another compression type");
        }
    }
}
