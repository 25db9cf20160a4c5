package io.mlog.services;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.List;

/**
 * A part of a broker that follows the metadata, reports metrics or has resources to release. The
 * broker calls these methods; a feature overrides those that it needs.
 *
 * <p>Features receive each image in the order in which they were added, and are closed in the
 * reverse order. A feature that is added to a running broker first receives the latest images.
 */
public interface Feature extends MetricSource, AutoCloseable {
    /** The steps of a broker's life after its partitions have opened, in order. */
    enum Phase {
        /** The broker is about to serve its first request. */
        SERVING,
        /** The broker is stopping, and still leads its partitions. */
        BEFORE_HANDOVER,
        /** Other brokers have taken over, and every accepted request has its response. */
        AFTER_LAST_REQUEST,
        /** The last moment at which a feature can write to a partition. */
        BEFORE_PARTITIONS_STOP
    }

    /**
     * The objects through which the rest of the broker calls the feature. They are found by type.
     */
    default List<Object> services() {
        return List.of(this);
    }

    /**
     * May block. The phases of the stop reach the features in reverse order. A failed start skips
     * phases.
     */
    default void entered(Phase phase) {}

    /**
     * Takes a new image after the broker's settings have followed it, and before any partition acts
     * on it. Must not block.
     */
    default void published(MetadataImage image) {}

    /** Takes an image after the broker's partitions have acted on it. Must not block. */
    default void acted(MetadataImage image) {}

    @Override
    default void collect(Samples samples) {}

    /** Adds the feature's current findings. Any thread may call this method. Must not block. */
    default void report(FindingReport report) {}

    /** The feature's HTTP routes. The broker calls this method once, at the end of its start. */
    default List<HttpRoutes> routes() {
        return List.of();
    }

    /** Releases the feature's resources. Images may still arrive afterwards. */
    @Override
    default void close() {}
}
