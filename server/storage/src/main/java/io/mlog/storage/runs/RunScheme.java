package io.mlog.storage.runs;

/**
 * How sort keys are computed from records. Only runs with the same scheme can be used together.
 *
 * @param definition identifies the configs on which the sort keys depend
 * @param seed is random, so that a producer cannot choose keys whose hashes collide
 */
public record RunScheme(long definition, long seed) {}
