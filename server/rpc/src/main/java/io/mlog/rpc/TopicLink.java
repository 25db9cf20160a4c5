package io.mlog.rpc;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.protocol.DescribeTopic;
import java.util.Optional;

/**
 * Describes a topic's part in a cluster link. Everyone who may describe the topic sees the result,
 * so it does not contain the source's addresses.
 */
final class TopicLink {
    private TopicLink() {}

    static Optional<DescribeTopic.Link> of(LinksImage links, TopicId id) {
        Optional<LinkedTopic> topic = links.topic(id);
        Optional<String> fence = links.fencedBy(id);
        if (fence.isPresent()
                && topic.map(each -> each.state() == LinkState.PROMOTED).orElse(true)) {
            return Optional.of(
                    new DescribeTopic.Link(
                            Optional.empty(),
                            false,
                            "The topic is read-only, because a cutover to cluster %s has fenced it."
                                    .formatted(fence.get())));
        }
        return topic.map(each ->
                new DescribeTopic.Link(
                        Optional.of(each.link()),
                        links.isWritable(id),
                        sentence(links.existing(each.link()), each)));
    }

    private static String sentence(Link link, LinkedTopic topic) {
        return switch (topic.state()) {
            case FOLLOWING ->
                    "The topic is read-only, because link %s copies it from another cluster.%s"
                            .formatted(link.name(), interruption(link, topic));
            case PROMOTING ->
                    "The topic is read-only until the failover of link %s has finished."
                            .formatted(link.name());
            case PROMOTED ->
                    "The topic has been writable since the %s of link %s."
                            .formatted(topic.failedOver() ? "failover" : "cutover", link.name());
            case FENCED ->
                    "The topic is read-only, because the rollback of link %s %s it to the source."
                            .formatted(
                                    link.name(),
                                    topic.rolledBack() ? "has returned" : "is returning");
        };
    }

    private static String interruption(Link link, LinkedTopic topic) {
        if (link.paused()) {
            return " The link is paused.";
        }
        return topic.stopped().isEmpty()
                ? ""
                : " The link has stopped copying %s."
                        .formatted(Plural.of(topic.stopped().size(), "partition"));
    }
}
