package io.mlog.core.metadata.image;

import io.mlog.core.access.AccessImage;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The links of a cluster, and the fences that the links of other clusters have set here.
 *
 * @param copiedAccess by link, the ACLs and quotas that the link has added
 * @param movedGroups by link, the groups that run here, so that their offsets are no longer copied
 * @param fences the ID of the cluster to which each topic was cut over. Only open transactions can
 *     still write to these topics.
 * @param deletedTopics the link of each topic that was deleted after its promotion. That link does
 *     not copy the source's outdated topic again.
 * @param promotionEpochs the promotion epoch of each topic whose link was deleted. Its log still
 *     contains the source's producer IDs.
 * @param firstEpoch above the leader and partition epochs of every deleted topic. A link can bring
 *     a deleted topic ID back, and a broker that has missed the deletion would ignore lower epochs.
 */
public record LinksImage(
        Map<String, Link> byName,
        Map<TopicId, LinkedTopic> topics,
        Map<String, AccessImage> copiedAccess,
        Map<String, Set<String>> movedGroups,
        Map<TopicId, String> fences,
        Map<TopicId, String> deletedTopics,
        Map<TopicId, Integer> promotionEpochs,
        int firstEpoch) {

    public static final LinksImage EMPTY =
            new LinksImage(Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), 0);

    public LinksImage {
        byName = Map.copyOf(byName);
        topics = SharedMap.copyOf(topics);
        copiedAccess = Map.copyOf(copiedAccess);
        movedGroups = Map.copyOf(movedGroups);
        fences = SharedMap.copyOf(fences);
        deletedTopics = SharedMap.copyOf(deletedTopics);
        promotionEpochs = SharedMap.copyOf(promotionEpochs);
    }

    /** The links in the order of their names. */
    public List<Link> all() {
        return List.copyOf(new TreeMap<>(byName).values());
    }

    public Optional<Link> link(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** The link of that name. Throws {@link MlogException} if there is none. */
    public Link existing(String name) {
        return link(name)
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "link '%s' does not exist: mlog link list shows the links of this cluster"
                                        .formatted(name)));
    }

    public Optional<LinkedTopic> topic(TopicId id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** The topics of a link, in no particular order. */
    public List<LinkedTopic> topicsOf(String link) {
        return topics.values().stream().filter(topic -> topic.link().equals(link)).toList();
    }

    public AccessImage copiedBy(String link) {
        return copiedAccess.getOrDefault(link, AccessImage.EMPTY);
    }

    public Set<String> movedGroupsOf(String link) {
        return movedGroups.getOrDefault(link, Set.of());
    }

    /** The ID of the cluster that has fenced the topic. */
    public Optional<String> fencedBy(TopicId id) {
        return Optional.ofNullable(fences.get(id));
    }

    /** What the links and fences mean for the replicas of a partition. */
    public LinkView view(TopicId id, int partition) {
        LinkedTopic topic = topics.get(id);
        if (topic == null) {
            Integer promoted = promotionEpochs.get(id);
            return fenceOf(
                    id,
                    promoted == null
                            ? LinkView.Writable.UNLINKED
                            : new LinkView.Writable(Long.MAX_VALUE, promoted));
        }
        LinkedTopic.Truncation truncation = topic.truncations().get(partition);
        return switch (topic.state()) {
            case FOLLOWING ->
                    truncation == null
                            ? new LinkView.Following(topic.link())
                            : new LinkView.Truncating(
                                    topic.link(), truncation.offset(), truncation.saveFrom());
            case PROMOTING -> new LinkView.Promoting(topic.link(), topic.promotionEpoch());
            case PROMOTED ->
                    fenceOf(
                            id,
                            new LinkView.Writable(
                                    topic.cutoverOffset(partition), topic.promotionEpoch()));
            case FENCED ->
                    new LinkView.Fenced(
                            "the source of link '%s'".formatted(topic.link()),
                            topic.cutoverOffset(partition));
        };
    }

    private LinkView fenceOf(TopicId id, LinkView.Writable unfenced) {
        String cluster = fences.get(id);
        return cluster == null
                ? unfenced
                : new LinkView.Fenced("cluster " + cluster, unfenced.rollbackOffset());
    }

    /** Whether neither a link nor a fence keeps clients from writing to the topic. */
    public boolean isWritable(TopicId id) {
        LinkedTopic topic = topics.get(id);
        return (topic == null || topic.state() == LinkState.PROMOTED) && !fences.containsKey(id);
    }
}
