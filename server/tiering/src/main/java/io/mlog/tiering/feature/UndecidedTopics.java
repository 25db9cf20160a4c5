package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.InternalTopic;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.services.cluster.FindingReport;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The topics that are neither backed up nor have opted out. Only a cluster that used its store
 * before metadata version 13 has any.
 *
 * @param names in alphabetical order
 */
record UndecidedTopics(List<String> names, int level) {
    private static final int MAX_NAMES = 20;

    static UndecidedTopics of(MetadataImage image, String schemasTopic) {
        // The first contact with the store decides the default.
        boolean awaitsStore =
                image.level() >= MetadataLevel.TOPIC_BACKUPS
                        && image.defaults().backups() == TopicBackups.UNAVAILABLE;
        return new UndecidedTopics(
                awaitsStore
                        ? List.of()
                        : image.topicsByName().values().stream()
                                .filter(UndecidedTopics::isUndecided)
                                .map(TopicImage::name)
                                .filter(name -> InternalTopic.of(name, schemasTopic).isEmpty())
                                .sorted()
                                .toList(),
                image.level());
    }

    private static boolean isUndecided(TopicImage topic) {
        return !TopicConfigs.enablesTiering(topic.configs())
                && !TopicBackups.isBackupOnly(topic)
                && TopicBackups.choice(topic.configs()).orElse(true);
    }

    /**
     * Fails a backup, so that no script relies on one that silently lacks topics.
     *
     * @param notCovered all topics whose records are not uploaded
     */
    void requireNone(List<String> notCovered) {
        if (!names.isEmpty()) {
            Set<String> others = new TreeSet<>(notCovered);
            names.forEach(others::remove);
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    sentence(names)
                            + (others.isEmpty()
                                    ? " All other topics are backed up."
                                    : " These topics have opted out or paused their uploads: %s."
                                            .formatted(some(others))));
        }
    }

    void report(FindingReport report) {
        List<String> visible = names.stream().filter(report::covers).toList();
        if (!visible.isEmpty()) {
            report.topic(
                    FindingReport.Level.WARNING,
                    FindingCause.TOPICS_NOT_BACKED_UP,
                    visible.getFirst(),
                    0,
                    sentence(visible),
                    backUpAll());
        }
    }

    private String sentence(List<String> topics) {
        return "The backup has no records of %s, which a restore would bring back empty: %s. To leave a topic out, run %s. To back up all other present and future topics, %srun %s."
                .formatted(
                        Plural.of(topics.size(), "topic"),
                        some(topics),
                        "mlog topic alter TOPIC --config remote.backup.enable=false",
                        level < MetadataLevel.TOPIC_BACKUPS ? "finish the upgrade, and " : "",
                        backUpAll());
    }

    private static String some(Collection<String> topics) {
        return String.join(", ", topics.stream().limit(MAX_NAMES).toList())
                + (topics.size() > MAX_NAMES
                        ? " and " + (topics.size() - MAX_NAMES) + " more"
                        : "");
    }

    private static Remedy backUpAll() {
        return Remedy.of("cluster backup").with("--all-topics");
    }
}
