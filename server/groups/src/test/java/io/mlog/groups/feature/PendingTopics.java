package io.mlog.groups.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.FakeTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.services.topics.NewTopic;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Topics whose creation ends as and when a test says. */
final class PendingTopics extends FakeTopics {
    private final Deque<CompletableFuture<TopicImage>> creations = new ArrayDeque<>();
    private final Images images;
    private MetadataImage image;

    PendingTopics(Images images) {
        this.images = images;
        this.image = images.image();
    }

    /** The images' present state becomes known to this broker. */
    void publish() {
        image = images.image();
    }

    /** The oldest creation under way succeeds. */
    void created() {
        publish();
        creations.remove().complete(image.topic(InternalTopics.CONSUMER_OFFSETS).orElseThrow());
    }

    /** The oldest creation under way is refused. */
    void refused(ErrorCode code) {
        creations
                .remove()
                .completeExceptionally(new MlogException(code, "refused as the test wants"));
    }

    @Override
    public MetadataImage metadata() {
        return image;
    }

    @Override
    public CompletableFuture<MetadataImage> caughtUp() {
        publish();
        return CompletableFuture.completedFuture(image);
    }

    @Override
    public CompletableFuture<TopicImage> create(NewTopic topic, boolean validateOnly) {
        asked.add(topic);
        CompletableFuture<TopicImage> created = new CompletableFuture<>();
        creations.add(created);
        return created;
    }
}
