package io.mlog.kafka.metadata;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import org.jspecify.annotations.Nullable;

/** The topic exists. */
sealed interface TopicEntry {
    /** It exists. */
    record Known(TopicImage topic) implements TopicEntry {}

    /**
     * The topic cannot be described, because of {@code code}; the name is null when the client
     * named an id.
     */
    record Unknown(@Nullable String name, TopicId id, short code) implements TopicEntry {}
}
