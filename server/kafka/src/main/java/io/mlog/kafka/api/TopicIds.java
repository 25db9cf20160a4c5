package io.mlog.kafka.api;

import io.mlog.model.TopicId;
import org.apache.kafka.common.Uuid;

/** Converts topic ids between our type and Kafka's; the bits are the same. */
public final class TopicIds {
    private TopicIds() {}

    public static TopicId of(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }
}
