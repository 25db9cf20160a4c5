package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.services.Feature;
import io.mlog.services.remote.RemoteStoreStatus;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what {@code remote.storage.enable=true} means on this broker, at its start. Topics may have
 * had that config for a long time before a remote store is set.
 */
public final class TieringNotices implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TieringNotices.class);
    private static final int MOST_NAMED = 20;

    private final boolean hasStore;
    private boolean logged;

    public TieringNotices(boolean hasStore) {
        this.hasStore = hasStore;
    }

    @Override
    public synchronized void published(MetadataImage image) {
        if (image.clusterId().isEmpty() || logged) {
            return;
        }
        logged = true;
        List<String> enabled = names(image, topic -> TopicConfigs.enablesTiering(topic.configs()));
        warnIfInactive(hasStore, enabled);
        if (hasStore) {
            List<String> beginning = names(image, topic -> begins(topic, image));
            if (!beginning.isEmpty()) {
                LOG.info(
                        "these topics have remote.storage.enable=true and begin to upload their records to the remote store: {}",
                        some(beginning));
            }
        }
    }

    /** Warns if this broker uploads nothing for these topics, which have tiering enabled. */
    public static void warnIfInactive(boolean hasStore, List<String> topics) {
        if (!topics.isEmpty()) {
            RemoteStoreStatus.whyInactive(hasStore, "this broker")
                    .ifPresent(why ->
                            LOG.warn(
                                    "remote.storage.enable=true has no effect on {}, because {}",
                                    some(topics),
                                    why));
        }
    }

    private static boolean begins(TopicImage topic, MetadataImage image) {
        return TopicConfigs.enablesTiering(topic.configs())
                && !"true".equals(topic.configs().get(TopicConfigs.REMOTE_LOG_COPY_DISABLE))
                && image.remote().of(topic.id()).values().stream()
                        .noneMatch(log -> log.hasManifest());
    }

    private static List<String> names(MetadataImage image, Predicate<TopicImage> wanted) {
        return image.topicsByName().values().stream()
                .filter(wanted)
                .map(TopicImage::name)
                .sorted()
                .toList();
    }

    private static String some(List<String> names) {
        return names.size() <= MOST_NAMED
                ? String.join(", ", names)
                : "%s and %d more"
                        .formatted(
                                String.join(", ", names.subList(0, MOST_NAMED)),
                                names.size() - MOST_NAMED);
    }
}
