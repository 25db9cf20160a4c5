package io.mlog.client;

import io.mlog.model.TopicId;
import java.time.Duration;

/**
 * A record that a {@link ShareConsumer} has locked.
 *
 * @param deliveryCount 1 for the first delivery to the group
 * @param lockDuration how long the record stays locked after the poll, and after each renewal
 */
public record SharedRecord(
        ConsumedRecord record, TopicId topicId, int deliveryCount, Duration lockDuration) {}
