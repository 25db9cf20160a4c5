package io.mlog.links.cutover;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A topic together with its state in the link. */
public record MovingTopic(TopicImage image, LinkedTopic linked) {
    private static final int LISTED = 10;

    /** The link's topics in the order of their names. */
    public static List<MovingTopic> all(MetadataImage image, Link link) {
        return image.links().topicsOf(link.name()).stream()
                .flatMap(linked ->
                        image
                                .topic(linked.id())
                                .map(topic -> new MovingTopic(topic, linked))
                                .stream())
                .sorted(Comparator.comparing(MovingTopic::name))
                .toList();
    }

    /** Throws {@link MlogException} if one of the topics does not belong to the link. */
    public static List<MovingTopic> named(
            MetadataImage image, Link link, Collection<String> names) {
        Set<String> missing = new TreeSet<>(names);
        List<MovingTopic> found = new ArrayList<>();
        for (MovingTopic topic : all(image, link)) {
            if (missing.remove(topic.name())) {
                found.add(topic);
            }
        }
        if (!missing.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "link %s does not have %s: 'mlog link describe %s' lists its topics"
                            .formatted(link.name(), listed(missing), link.name()));
        }
        return found;
    }

    public static List<MovingTopic> unpromoted(
            MetadataImage image, Link link, Collection<String> names) {
        return named(image, link, names).stream()
                .filter(topic -> topic.linked.state() != LinkState.PROMOTED)
                .toList();
    }

    public static List<MovingTopic> in(LinkState state, List<MovingTopic> topics) {
        return topics.stream().filter(topic -> topic.linked.state() == state).toList();
    }

    public static List<String> names(List<MovingTopic> topics) {
        return topics.stream().map(MovingTopic::name).toList();
    }

    public static List<TopicImage> images(List<MovingTopic> topics) {
        return topics.stream().map(MovingTopic::image).toList();
    }

    public static List<TopicPartition> partitions(List<MovingTopic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    public List<TopicPartition> partitions() {
        return IntStream.range(0, image.partitions().size())
                .mapToObj(index -> new TopicPartition(name(), index))
                .toList();
    }

    /** The first few items, for a sentence. */
    public static String listed(Collection<?> items) {
        return items.stream().limit(LISTED).map(Object::toString).collect(Collectors.joining(", "))
                + (items.size() > LISTED ? " and " + (items.size() - LISTED) + " more" : "");
    }

    public boolean isCompacted() {
        return image.configs().getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("compact");
    }

    public String name() {
        return image.name();
    }

    public TopicId id() {
        return image.id();
    }
}
