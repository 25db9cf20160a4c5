package io.mlog.tiering;

/**
 * A broker's settings for tiered storage.
 *
 * @param hasStore whether {@code remote-store} is set
 * @param uploadMs the age by which committed records are uploaded
 * @param deleteDelayMs how long unused objects and earlier backups of the metadata stay in the
 *     store
 * @param schemasTopic the schema registry's topic, which is always backed up
 */
public record TieringSettings(
        boolean hasStore,
        long uploadMs,
        long uploadBytesPerSecond,
        long deleteDelayMs,
        long producerExpirationMs,
        String schemasTopic) {}
