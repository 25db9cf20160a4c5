package io.mlog.core.metadata.image;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Keeps the producer IDs of different clusters apart. A linked log contains the source's producer
 * IDs, and would discard the batches of a local producer with the same ID as duplicates.
 *
 * <p>Kafka and older mlog clusters count from 0, in the <i>shared</i> range. A cluster's own range
 * starts at a number between 2^40 and 2^52 that is derived from the random cluster ID. Such IDs are
 * still exact as JSON numbers.
 */
public final class ProducerIdRange {
    private static final long SHARED_END = 1L << 40;
    private static final long LAST_START = 1L << 52;
    private static final long RESTORE_SPREAD = 1L << 44;

    private ProducerIdRange() {}

    /** Whether another cluster may have assigned the same ID. */
    public static boolean isShared(long producerId) {
        return producerId < SHARED_END;
    }

    /**
     * Whether the cluster has assigned shared IDs and has not left that range. Producers that are
     * running must then restart before they write to a linked topic.
     */
    public static boolean usesSharedIds(MetadataImage image) {
        return image.nextProducerId() > 0 && image.nextProducerId() < SHARED_END;
    }

    /** The next producer ID once the cluster is in its own range. */
    public static long nextOwn(MetadataImage image) {
        long next = image.nextProducerId();
        // Adding the counter keeps the IDs that a quorum recovery has skipped unused.
        return next >= SHARED_END
                ? next
                : next + SHARED_END + scatter(image, LAST_START - SHARED_END);
    }

    /** Where a restored cluster continues, so that two clones of one backup use different IDs. */
    public static long afterRestore(MetadataImage image, long aboveBackup) {
        return aboveBackup < SHARED_END || image.level() < MetadataLevel.LINKS
                ? aboveBackup
                : aboveBackup + scatter(image, RESTORE_SPREAD);
    }

    /** A lower ID may belong to another cluster's producer, so no new producer session gets it. */
    public static long firstUsable(MetadataImage image) {
        return Math.max(
                image.nextProducerId() < SHARED_END ? 0 : SHARED_END,
                image.remote().restore().map(RestoreState::firstProducerId).orElse(0L));
    }

    private static long scatter(MetadataImage image, long bound) {
        UUID hash = UUID.nameUUIDFromBytes(image.clusterId().getBytes(StandardCharsets.UTF_8));
        return Math.floorMod(hash.getLeastSignificantBits(), bound);
    }
}
