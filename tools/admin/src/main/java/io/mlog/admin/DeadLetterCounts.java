package io.mlog.admin;

import io.mlog.admin.PendingDeadLetters.Accuracy;
import io.mlog.admin.why.GroupLag;
import io.mlog.client.ClusterCaller;
import io.mlog.client.ClusterQueries;
import io.mlog.client.Deadline;
import io.mlog.client.LiveNodes;
import io.mlog.client.RetryPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ReplayGroups;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the pending dead letters of share groups. Groups can share a dead-letter topic, so the
 * count reads the first records that are not replayed, and assumes that the later ones are the
 * group's. Blocks; one use.
 */
final class DeadLetterCounts {
    private static final int MAX_RECORDS = 1000;
    private static final int MAX_BYTES = 512 << 10;

    /** After this time, the counts of the remaining groups are unknown. */
    private static final long PATIENCE_MS = 15_000;

    private final ClusterCaller caller;
    private final LiveNodes nodes;
    private final Deadline deadline;

    DeadLetterCounts(ClusterCaller caller, LiveNodes nodes) {
        this.caller = caller;
        this.nodes = nodes;
        this.deadline = Deadline.in(PATIENCE_MS, caller.clock());
    }

    /** By group. A group without a dead-letter topic is omitted. */
    Map<String, PendingDeadLetters> of(List<GroupLag> groups) {
        Map<String, PendingDeadLetters> counts = new TreeMap<>();
        Map<String, String> topics = new TreeMap<>();
        for (GroupLag lag : groups) {
            lag.share()
                    .ifPresent(share ->
                            share.deadLetterTopic()
                                    .ifPresent(topic ->
                                            topics.put(lag.group().group(), topic.strip())));
        }
        if (topics.isEmpty()) {
            return counts;
        }
        Map<String, Optional<List<DescribeLag.Lag>>> logs = new HashMap<>();
        topics.forEach((group, topic) ->
                counts.put(
                        group,
                        logs.computeIfAbsent(topic, this::logs)
                                .map(partitions -> count(group, topic, partitions))
                                .orElseGet(() -> unknown(topic))));
        return counts;
    }

    /** Moves the group's progress past the deleted dead letters. Returns whether there were any. */
    boolean acceptLoss(String group, String topic) {
        List<DescribeLag.Lag> truncated =
                logs(topic).orElse(List.of()).stream().filter(log -> log.start() > 0).toList();
        boolean found = false;
        try (ReplayGroup progress = new ReplayGroup(caller, group)) {
            for (DescribeLag.Lag log : truncated) {
                TopicPartition partition = log.at().topicPartition();
                if (progress.read(partition).nextPending(0) < log.start()) {
                    if (!found) {
                        progress.lock();
                    }
                    found = true;
                    ReplayedOffsets done = progress.read(partition);
                    done.add(0, log.start());
                    progress.write(partition, done);
                }
            }
        }
        return found;
    }

    /** The extent of each partition; empty if one is unknown. */
    private Optional<List<DescribeLag.Lag>> logs(String topic) {
        try {
            if (deadline.remainingMs() <= 0
                    || !nodes.may(Operation.DESCRIBE, ResourceType.TOPIC, topic)) {
                return Optional.empty();
            }
            int partitions =
                    caller.await(caller.topic(topic, false, attempt())).partitions().size();
            var logs =
                    new GroupLags(caller, nodes)
                            .lagsAt(GroupLags.starts(topic, Map.of(topic, partitions)))
                            .values();
            return logs.size() == partitions ? Optional.of(List.copyOf(logs)) : Optional.empty();
        } catch (MlogException e) {
            return e.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    ? Optional.of(List.of())
                    : Optional.empty();
        }
    }

    private PendingDeadLetters count(String group, String topic, List<DescribeLag.Lag> partitions) {
        List<DescribeLag.Lag> used = partitions.stream().filter(log -> log.end() > 0).toList();
        if (!used.isEmpty()
                && !nodes.may(Operation.DESCRIBE, ResourceType.GROUP, ReplayGroups.of(group))) {
            return new PendingDeadLetters(
                    topic,
                    used.stream().mapToLong(DescribeLag.Lag::records).sum(),
                    Accuracy.AT_MOST,
                    0);
        }
        Scan scan =
                new Scan(
                        group,
                        !used.isEmpty() && nodes.may(Operation.READ, ResourceType.TOPIC, topic));
        long deleted = 0;
        try {
            for (DescribeLag.Lag log : used) {
                TopicPartition partition = log.at().topicPartition();
                var stored =
                        caller.await(
                                caller.call(
                                        new FetchOffset.Request(
                                                topic,
                                                partition.partition(),
                                                ReplayGroups.of(group),
                                                true),
                                        attempt()));
                ReplayedOffsets done =
                        new ReplayedOffsets(
                                stored.offset().orElse(0), stored.metadata().orElse(""));
                log.gaps().forEach(gap -> done.add(gap.from(), gap.to()));
                deleted += done.pendingBetween(0, log.start());
                scan.add(partition, done, log.start(), log.end());
            }
        } catch (MlogException e) {
            return unknown(topic);
        }
        return new PendingDeadLetters(
                topic,
                scan.letters + scan.unread,
                scan.unread == 0 ? Accuracy.EXACT : Accuracy.AT_MOST,
                deleted);
    }

    private static PendingDeadLetters unknown(String topic) {
        return new PendingDeadLetters(topic, 0, Accuracy.UNKNOWN, 0);
    }

    private Deadline attempt() {
        return Deadline.in(
                Math.max(1, Math.min(deadline.remainingMs(), ClusterQueries.NODE_MS)),
                caller.clock());
    }

    /** The count of one group. */
    private final class Scan {
        private final String group;
        private long recordsLeft;
        private long bytesLeft = MAX_BYTES;
        long letters;
        long unread;

        Scan(String group, boolean mayRead) {
            this.group = group;
            this.recordsLeft = mayRead ? MAX_RECORDS : 0;
        }

        void add(TopicPartition partition, ReplayedOffsets done, long start, long end) {
            long next = done.nextPending(start);
            while (next < end && recordsLeft > 0 && bytesLeft > 0) {
                FetchBatch.Response page = fetch(partition, next);
                if (page == null || page.nextOffset() <= next) {
                    break;
                }
                recordsLeft -= Math.max(1, page.entries().size());
                for (FetchedRecord record : page.entries()) {
                    bytesLeft -=
                            new NewRecord(record.key(), record.value(), record.headers())
                                    .sizeBytes();
                    if (done.nextPending(record.offset()) == record.offset()
                            && DeadLetterRecord.of(record)
                                    .filter(letter -> letter.group().equals(group))
                                    .isPresent()) {
                        letters++;
                    }
                }
                next = done.nextPending(page.nextOffset());
            }
            unread += done.pendingBetween(next, end);
        }

        /** Null if the records cannot be read. */
        private FetchBatch.@Nullable Response fetch(TopicPartition partition, long offset) {
            var request =
                    new FetchBatch.Request(
                            partition.topic(),
                            partition.partition(),
                            offset,
                            (int) recordsLeft,
                            (int) bytesLeft,
                            0,
                            false);
            try {
                return caller.await(
                        caller.leader(partition, request, RetryPolicy.IF_NOT_SENT, attempt()));
            } catch (MlogException e) {
                return null;
            }
        }
    }
}
