package io.mlog.inspection;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DataFormat;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import io.mlog.services.records.CommittedReader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records with a search's key from the index, during one step. After a failure the step
 * uses the index no more, so that it waits at most once. One thread; blocks.
 */
final class KeyPages {
    private static final long TIMEOUT_MS = 1_000;

    private final KeyService keys;
    private final Search.Request request;
    private boolean failed;
    private long lostNanos;

    private KeyPages(KeyService keys, Search.Request request) {
        this.keys = keys;
        this.request = request;
    }

    /** Empty without a key or an index, and for a key that is compared as a number or a UUID. */
    static Optional<KeyPages> of(LedLogs logs, TopicImage topic, Search.Request request) {
        DataFormat format = request.filter().keyFormat();
        return request.filter()
                .key()
                .filter(_ -> format == DataFormat.AUTO || format == DataFormat.RAW)
                .flatMap(_ -> logs.keys(topic))
                .map(keys -> new KeyPages(keys, request));
    }

    Search.Request request() {
        return request;
    }

    /** The time of the failed read. The step lasts that much longer, so that its scans advance. */
    long lostNanos() {
        return lostNanos;
    }

    /** Null if the index cannot give every match. A scan reports an error that concerns the log. */
    @Nullable KeyPage read(TopicPartition partition, KeyRange range) {
        if (failed || !keys.isComplete(partition)) {
            return null;
        }
        RecordFilter filter = request.filter();
        long beganNanos = System.nanoTime();
        try {
            // The filter's key also matches the JSON of a decoded key, which the index lacks.
            if (filter.decode()
                    && filter.keyFormat() == DataFormat.AUTO
                    && CommittedReader.await(keys.mayHaveSchemaKeys(partition), TIMEOUT_MS)) {
                return null;
            }
            ByteBuffer key = filter.key().orElseThrow().asByteBuffer();
            return CommittedReader.await(
                    keys.history(partition, key, range, !request.oldestFirst()), TIMEOUT_MS);
        } catch (MlogException unavailable) {
            failed = true;
            lostNanos = System.nanoTime() - beganNanos;
            return null;
        }
    }
}
