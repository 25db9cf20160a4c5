package io.mlog.links.rollback;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.links.cutover.Fencing;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.UnfenceTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fences topics on an mlog source through its JSON RPC. {@link TopicFences} serves the requests.
 */
public record MlogFence(MetadataLog log, Sources sources) implements Fencing {
    @Override
    public void apply(Link link, List<String> topics) {
        List<String> ids =
                MovingTopic.named(log.image(), link, topics).stream()
                        .map(topic -> topic.id().toString())
                        .toList();
        try (MlogClient client = new MlogClient(sources.of(link))) {
            client.call(links ->
                    links.fence(
                            new FenceTopics.Request(
                                    link.sourceClusterId(), log.image().clusterId(), ids)));
        }
    }

    @Override
    public List<String> fencedByOthers(Link link, List<String> topics) {
        try (MlogClient client = new MlogClient(sources.of(link))) {
            var request = new UnfenceTopics.Request(topics, Optional.empty(), true);
            return client.call(links -> links.unfence(request)).fences().entrySet().stream()
                    .filter(fence -> !fence.getValue().equals(log.image().clusterId()))
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void lift(Link link, List<String> topics) {
        Source source = sources.of(link);
        source.checkClusterId();
        try (MlogClient client = new MlogClient(source)) {
            client.call(links ->
                    links.unfence(
                            new UnfenceTopics.Request(
                                    topics, Optional.of(log.image().clusterId()), false)));
        }
    }
}
