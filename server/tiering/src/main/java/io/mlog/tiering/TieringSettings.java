package io.mlog.tiering;

import io.mlog.core.tiering.TierPolicy;

/**
 * A broker's settings for tiered storage.
 *
 * @param hasStore whether {@code remote-store} is set
 * @param uploadMs the age by which committed records are uploaded
 * @param deleteDelayMs how long unused objects and earlier backups of the metadata stay in the
 *     store
 * @param schemasTopic the schema registry's topic, which is always backed up
 * @param objectBytes the size of a full data object
 */
public record TieringSettings(
        boolean hasStore,
        long uploadMs,
        long uploadBytesPerSecond,
        long deleteDelayMs,
        long producerExpirationMs,
        String schemasTopic,
        int objectBytes) {

    /** With objects of the usual size. */
    public TieringSettings(
            boolean hasStore,
            long uploadMs,
            long uploadBytesPerSecond,
            long deleteDelayMs,
            long producerExpirationMs,
            String schemasTopic) {
        this(
                hasStore,
                uploadMs,
                uploadBytesPerSecond,
                deleteDelayMs,
                producerExpirationMs,
                schemasTopic,
                TierPolicy.OBJECT_BYTES);
    }
}
