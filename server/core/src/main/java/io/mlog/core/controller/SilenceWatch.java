package io.mlog.core.controller;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.Pings.Result;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one silent broker is fenced before its session expires (decision 24). When a
 * broker stops responding to the metadata log, the controller and up to two other witnesses ping
 * it. It is fenced if no ping gets a response, and both the controller and another witness report
 * silence.
 *
 * <p>Every doubt leaves the decision to {@link BrokerWatch}. There is one inquiry at a time. Owned
 * by the controller's thread; callers pass the time of a monotonic clock.
 */
public final class SilenceWatch {
    private static final int OTHER_WITNESSES = 2;

    private final WatchTimes times;
    private final String selfNodeId;
    private final FenceHistory history;
    private @Nullable Inquiry inquiry;
    private long nextInquiryMs = Long.MIN_VALUE;

    /**
     * An unfenced broker other than the controller.
     *
     * @param silentMs the time since its last response to the metadata log
     * @param pauseMs see {@link io.mlog.core.metadata.quorum.Pings#announcedPauseMs}
     */
    public record Contact(BrokerImage broker, long silentMs, OptionalLong pauseMs) {}

    private static final class Inquiry {
        final BrokerImage suspect;
        final long beganMs;
        final int witnesses;
        final SortedMap<String, Result> results = new TreeMap<>();
        boolean interrupted;

        Inquiry(BrokerImage suspect, long beganMs, int witnesses) {
            this.suspect = suspect;
            this.beganMs = beganMs;
            this.witnesses = witnesses;
        }
    }

    public SilenceWatch(WatchTimes times, String selfNodeId, FenceHistory history) {
        this.times = times;
        this.selfNodeId = selfNodeId;
        this.history = history;
    }

    /** Begins an inquiry if one is needed, or concludes it if every witness has reported. */
    public List<WatchStep> look(MetadataImage image, List<Contact> contacts, long nowMs) {
        Inquiry current = inquiry;
        if (current == null) {
            return nowMs < nextInquiryMs ? List.of() : begin(image, contacts, nowMs);
        }
        if (current.results.size() < current.witnesses) {
            return List.of();
        }
        inquiry = null;
        nextInquiryMs = current.beganMs + times.suspicionMs();
        return conclude(current, image, contacts, nowMs);
    }

    /** Takes the result of a {@link WatchStep.Ping}. */
    public void reported(BrokerImage witness, Result result) {
        if (inquiry != null) {
            inquiry.results.put(witness.nodeId(), result);
        }
    }

    /**
     * The controller was paused or replaced, so the reports of the current inquiry may be outdated.
     */
    public void interrupt() {
        if (inquiry != null) {
            inquiry.interrupted = true;
        }
    }

    private List<WatchStep> begin(MetadataImage image, List<Contact> contacts, long nowMs) {
        Contact suspect = onlySilent(contacts, times.suspicionMs());
        if (suspect == null || suspect.pauseMs().isEmpty()) {
            return List.of();
        }
        BrokerImage broker = suspect.broker();
        long timeoutMs =
                Math.max(
                        suspect.pauseMs().getAsLong(),
                        times.pingMs() * Math.max(1, history.recentFences(broker.id(), nowMs)));
        List<BrokerImage> witnesses = new ArrayList<>();
        image.broker(selfNodeId).ifPresent(witnesses::add);
        contacts.stream()
                .filter(other -> !other.equals(suspect) && other.pauseMs().isPresent())
                .map(Contact::broker)
                // A witness in the suspect's rack is the most likely to reach it.
                .sorted(
                        Comparator.comparing((BrokerImage other) ->
                                        !other.failureDomain().equals(broker.failureDomain()))
                                .thenComparingInt(BrokerImage::id))
                .limit(OTHER_WITNESSES)
                .forEach(witnesses::add);
        if (witnesses.size() < 2 || timeoutMs >= times.sessionMs()) {
            return List.of();
        }
        inquiry = new Inquiry(broker, nowMs, witnesses.size());
        return witnesses.stream()
                .<WatchStep>map(witness -> new WatchStep.Ping(witness, broker, timeoutMs))
                .toList();
    }

    private List<WatchStep> conclude(
            Inquiry ended, MetadataImage image, List<Contact> contacts, long nowMs) {
        List<String> accusers =
                ended.results.keySet().stream()
                        .filter(witness -> ended.results.get(witness) == Result.SILENT)
                        .toList();
        if (ended.interrupted
                || ended.results.containsValue(Result.RESPONDED)
                || !accusers.contains(selfNodeId)
                || accusers.size() < 2) {
            return List.of();
        }
        long waitedMs = nowMs - ended.beganMs;
        Contact suspect = onlySilent(contacts, waitedMs);
        if (suspect == null
                || !suspect.broker().equals(ended.suspect)
                || history.anyFencedSince(nowMs - times.sessionMs())) {
            return List.of();
        }
        int id = ended.suspect.id();
        Optional<TopicPartition> stranded = withoutSuccessor(image, id);
        if (stranded.isPresent()) {
            nextInquiryMs = nowMs + times.sessionMs();
            return List.of(new WatchStep.Spare(id, stranded.get()));
        }
        nextInquiryMs = nowMs + times.retryMs();
        String reason =
                "no response to pings from "
                        + String.join(", ", accusers)
                        + " for "
                        + waitedMs
                        + " ms";
        return List.of(new WatchStep.Fence(id, ended.suspect.bootEpoch(), reason));
    }

    /** Several silent brokers suggest a fault of the network, which fencing would make worse. */
    private static @Nullable Contact onlySilent(List<Contact> contacts, long forMs) {
        List<Contact> silent = contacts.stream().filter(each -> each.silentMs() >= forMs).toList();
        return silent.size() == 1 ? silent.getFirst() : null;
    }

    /** A partition that the broker leads, and that no other in-sync replica can take over. */
    private static Optional<TopicPartition> withoutSuccessor(MetadataImage image, int brokerId) {
        LiveBrokers live = new LiveBrokers(image);
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.leader() == brokerId
                        && partition.isr().stream()
                                .noneMatch(id -> id != brokerId && live.isActive(id))) {
                    return Optional.of(new TopicPartition(topic.name(), partition.partition()));
                }
            }
        }
        return Optional.empty();
    }
}
