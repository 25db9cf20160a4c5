package io.mlog.services.security;

import io.mlog.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * The clients of one broker. Rates are in bytes per second, and times in ms since the epoch.
 *
 * @param unlisted the number of connections for which the table has no room
 */
public record ClientReport(List<Client> clients, int unlisted) {
    /** What distinguishes clients. */
    public record Identity(String principal, String host, String clientId, String library) {}

    /** {@code keepsFailing} is true after repeated errors that a retry does not end. */
    public record Client(
            Identity identity,
            int connections,
            long lastSeenMs,
            long bytesIn,
            long bytesOut,
            boolean throttled,
            Optional<Failure> lastError,
            boolean keepsFailing,
            List<TopicUse> topics,
            boolean moreTopics) {}

    /** What a client has done with one topic. */
    public record TopicUse(
            String topic, boolean produces, boolean consumes, long bytesIn, long bytesOut) {}

    /** {@code topic} is empty if the error concerns none. */
    public record Failure(ErrorCode error, String request, String topic, long atMs) {}
}
