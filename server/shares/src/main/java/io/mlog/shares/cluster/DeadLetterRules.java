package io.mlog.shares.cluster;

/**
 * The broker's settings for dead-letter topics.
 *
 * @param prefix with which their names must begin; may be empty
 * @param autoCreate whether a missing one is created
 * @param defaultMaxBatchBytes the limit of a topic that does not set {@code max.message.bytes}
 */
public record DeadLetterRules(String prefix, boolean autoCreate, int defaultMaxBatchBytes) {}
