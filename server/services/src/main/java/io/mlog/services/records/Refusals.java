package io.mlog.services.records;

import io.mlog.model.ErrorCode;

/**
 * Requests about a partition that were refused for one reason.
 *
 * @param count how many, since this broker has the replica
 * @param lastMs time of the last one, ms since the epoch
 * @param message the message of the last one
 */
public record Refusals(ErrorCode code, long count, long lastMs, String message) {}
