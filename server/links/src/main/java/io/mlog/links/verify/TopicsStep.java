package io.mlog.links.verify;

import io.mlog.core.links.SourceTopic;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.setup.TopicFilter;
import io.mlog.links.sync.LocalLeaders;
import io.mlog.links.sync.SourceBrokers;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.VerifyLink;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.runtime.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step of a verification through the topics, in the order of their names. It reports the first
 * difference of each partition. One thread; blocks.
 */
final class TopicsStep {
    private static final long STEP_MS = 1_000;
    private static final int MAX_SENTENCES = 200;
    private static final Retry RETRY = Retry.every(100);

    /** Enough for an election, and for the link to notice a new topic or partition. */
    private static final long PATIENCE_MS = 20_000;

    private final FeatureContext context;
    private final BrokerService broker;
    private final MetadataImage image;
    private final Link link;
    private final SourceBrokers source;
    private final Cursor cursor;
    private final UnmatchedRecords unmatched;
    private final long startNanos = System.nanoTime();
    private final List<String> differences = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private int partitions;
    private long records;
    private long compacted;
    private long undecided;

    TopicsStep(
            FeatureContext context,
            BrokerService broker,
            Link link,
            SourceBrokers source,
            Cursor cursor,
            UnmatchedRecords unmatched) {
        this.context = context;
        this.broker = broker;
        this.image = context.log().image();
        this.link = link;
        this.source = source;
        this.cursor = cursor;
        this.unmatched = unmatched;
    }

    /** The topics that the link has, or should have. */
    NavigableSet<String> topics(Predicate<String> selected) {
        Stream<String> linked =
                image.links().topicsOf(link.name()).stream()
                        .flatMap(topic -> image.topic(topic.id()).stream())
                        .map(TopicImage::name);
        Stream<String> expected =
                source.topics().stream()
                        .filter(TopicFilter.of(link))
                        .filter(name ->
                                !SourceTopic.isInternal(name)
                                        && !image.links()
                                                .deletedTopics()
                                                .containsKey(source.topicId(name)));
        return Stream.concat(linked, expected)
                .filter(selected)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    VerifyLink.Response run(NavigableSet<String> topics) {
        do {
            String topic = topics.ceiling(cursor.name);
            if (topic == null) {
                moveTo("", 0);
                cursor.inGroups = true;
            } else if (!topic.equals(cursor.name)) {
                moveTo(topic, 0);
            } else if (!advance(topic)) {
                break; // The next step has new metadata.
            }
        } while (!cursor.inGroups
                && msSince(startNanos) < STEP_MS
                && differences.size() + notes.size() < MAX_SENTENCES);
        cursor.ticket =
                unmatched.isEmpty() && unmatched.overflow() == 0
                        ? 0
                        : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return new VerifyLink.Response(
                partitions,
                records,
                compacted,
                undecided,
                0,
                differences,
                notes,
                Optional.of(cursor.toString()));
    }

    /** Returns false after a wait. */
    private boolean advance(String name) {
        TopicImage topic = image.topic(name).orElse(null);
        LinkedTopic linked = topic == null ? null : image.links().topics().get(topic.id());
        if (topic == null || linked == null || !linked.link().equals(link.name())) {
            if (topic == null && !link.paused() && waits(System.nanoTime())) {
                return false;
            }
            differences.add(
                    "Topic %s exists on the source, but the link has not copied it."
                            .formatted(name));
        } else if (linked.failedOver()) {
            differences.add(
                    "Topic %s cannot be compared, because the clusters diverged at its failover."
                            .formatted(name));
        } else if (!source.topicId(name).equals(topic.id())) {
            boolean recreated = source.topics().contains(name);
            (recreated || linked.state() != LinkState.PROMOTED ? differences : notes)
                    .add(
                            "Topic %s %s."
                                    .formatted(
                                            name,
                                            recreated
                                                    ? "was recreated on the source"
                                                    : "does not exist on the source, or is hidden from the link's user"));
        } else if (cursor.partition < source.partitions(name)) {
            return advance(topic, linked, new TopicPartition(name, cursor.partition));
        } else if (linked.state() == LinkState.FENCED
                && cursor.partition < topic.partitions().size()) {
            differences.add(
                    "The rollback has not added all partitions of topic %s to the source."
                            .formatted(name));
        }

        moveTo(name + " ", 0); // A space sorts before every character of a topic name.
        return true;
    }

    private boolean advance(TopicImage topic, LinkedTopic linked, TopicPartition partition) {
        long attemptNanos = System.nanoTime();
        boolean following = linked.state() == LinkState.FOLLOWING;
        LinkedTopic.Stop stop = linked.stopped().get(partition.partition());
        Optional<String> difference;
        try {
            if (partition.partition() >= topic.partitions().size()) {
                throw new PartitionComparison.BehindException(
                        "the partition exists only on the source");
            }
            PageComparison page =
                    new PartitionComparison(
                                    partition,
                                    source,
                                    new LocalLeaders(context),
                                    context.memory(),
                                    compacts(topic),
                                    unmatched,
                                    following
                                            ? OptionalLong.empty()
                                            : OptionalLong.of(
                                                    linked.cutoverOffset(partition.partition())),
                                    linked.state() == LinkState.FENCED)
                            .next(cursor);
            records += page.records();
            compacted += page.compacted();
            difference = page.difference();
            if (difference.isEmpty() && cursor.pass != Cursor.Pass.DONE) {
                // A link that is far behind must use up the patience, although it makes progress.
                cursor.waitedMs =
                        cursor.copied || cursor.pass != Cursor.Pass.COMPARE ? 0 : cursor.waitedMs;
                return true;
            }
        } catch (PartitionComparison.BehindException e) {
            if (!link.paused() && stop == null && waits(attemptNanos)) {
                return false;
            }
            difference =
                    Optional.of(e.getMessage() + (link.paused() ? ", and the link is paused" : ""));
        } catch (MlogException e) {
            boolean unreachable = e.code() == ErrorCode.BROKER_NOT_AVAILABLE;
            boolean temporary =
                    unreachable
                            || e.code().retriable()
                            || e.code() == ErrorCode.OFFSET_OUT_OF_RANGE;
            if (temporary && waits(attemptNanos)) {
                return false;
            }
            if (unreachable || e.code() == ErrorCode.NOT_READY) {
                throw e;
            }
            difference = Optional.of("the comparison failed, because " + e.reason());
        }
        difference
                .or(() ->
                        Optional.ofNullable(stop)
                                .map(_ -> "the link has stopped copying; mlog why shows the cause"))
                .ifPresent(text -> differences.add("%s: %s.".formatted(partition, text)));
        if (unmatched.overflow() > 0) {
            undecided += unmatched.overflow();
            notes.add(
                    "%s has too many keys to check whether compaction explains %s that only one cluster has. Repeat the command when both clusters have compacted the partition, or raise MLOG_HEAP."
                            .formatted(partition, Plural.of(unmatched.overflow(), "record")));
        }
        partitions++;
        moveTo(topic.name(), cursor.partition + 1);
        return true;
    }

    private void moveTo(String topic, int partition) {
        unmatched.close();
        cursor.moveTo(topic, partition);
    }

    private boolean compacts(TopicImage topic) {
        return broker.topicConfigs(topic).stream()
                .anyMatch(config ->
                        config.name().equals(TopicConfigs.CLEANUP_POLICY)
                                && String.valueOf(config.value()).contains("compact"));
    }

    private boolean waits(long attemptNanos) {
        cursor.patient &= cursor.waitedMs < PATIENCE_MS;
        if (cursor.patient) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY.delayMs(1)));
            cursor.waitedMs += msSince(attemptNanos);
        }
        return cursor.patient;
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
