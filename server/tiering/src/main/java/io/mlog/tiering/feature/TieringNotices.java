package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.services.Feature;
import io.mlog.services.remote.RemoteStoreStatus;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what {@code remote.storage.enable=true} means on this broker, at its start and at the end of
 * an upgrade. Topics may have had that config for a long time before a remote store is set.
 */
public final class TieringNotices implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TieringNotices.class);
    private static final int MOST_NAMED = 20;

    private final boolean hasStore;
    private int loggedLevel = -1;

    public TieringNotices(boolean hasStore) {
        this.hasStore = hasStore;
    }

    @Override
    public synchronized void published(MetadataImage image) {
        if (image.clusterId().isEmpty() || image.level() == loggedLevel) {
            return;
        }
        loggedLevel = image.level();
        List<String> enabled = names(image, topic -> TopicConfigs.enablesTiering(topic.configs()));
        warnIfInactive(hasStore, image.level(), enabled);
        if (hasStore && image.level() >= MetadataLevel.TIERED_STORAGE) {
            List<String> beginning = names(image, topic -> begins(topic, image));
            if (!beginning.isEmpty()) {
                LOG.info(
                        "these topics have remote.storage.enable=true and begin to upload their records to the remote store: {}",
                        some(beginning));
            }
        }
    }

    /** Warns if this broker uploads nothing for these topics, which have tiering enabled. */
    public static void warnIfInactive(boolean hasStore, int level, List<String> topics) {
        if (!topics.isEmpty()) {
            RemoteStoreStatus.whyInactive(hasStore, level, "this broker")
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
