package io.mlog.core.kept;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * What the controller does about kept topics in one round.
 *
 * @param expired the entries whose period has ended
 * @param displaced the other entries for which there is no memory: empty ones, then the oldest
 * @param steps the commands for both, for the graces that have ended, and for what is undated
 */
public record KeptExpiry(List<KeptTopic> expired, List<KeptTopic> displaced, List<KeptStep> steps) {
    /**
     * Beyond this number, the oldest discards no longer wait for offline brokers. Such a broker
     * sets its files aside when it returns.
     */
    static final int MAX_DISCARDS = 20_000;

    /** Whether an entry has records. Only a survey of the brokers shows that. */
    public enum Contents {
        EMPTY,
        RECORDS,
        UNKNOWN
    }

    /**
     * The round for this image.
     *
     * @param nowMs dates new entries
     * @param limitMs the time by which entries expire
     * @param minAgeMs the age that an entry or a grace has at least, whatever its date is
     * @param roomBytes the heap that all entries may use
     */
    public static KeptExpiry of(
            MetadataImage image,
            long nowMs,
            long limitMs,
            ToLongFunction<TopicId> minAgeMs,
            long roomBytes,
            ToLongFunction<KeptTopic> heapBytes,
            Function<KeptTopic, Contents> contents) {
        long windowMs = KeptImage.windowMs(image);
        BiPredicate<TopicId, Long> over =
                (id, sinceMs) ->
                        windowMs == 0
                                || (sinceMs != KeptTopic.UNDATED
                                        && Math.max(limitMs - sinceMs, minAgeMs.applyAsLong(id))
                                                >= windowMs);
        List<KeptTopic> expired = new ArrayList<>();
        List<KeptTopic> others = new ArrayList<>();
        for (KeptTopic kept : image.kept().oldestFirst()) {
            (over.test(kept.id(), kept.sinceMs()) ? expired : others).add(kept);
        }
        List<KeptTopic> displaced = displaced(others, roomBytes, heapBytes, contents);
        List<TopicId> ids = new ArrayList<>();
        expired.forEach(kept -> ids.add(kept.id()));
        displaced.forEach(kept -> ids.add(kept.id()));
        List<KeptStep> steps = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += MetadataLimits.CHANGES_AT_ONCE) {
            int to = Math.min(ids.size(), from + MetadataLimits.CHANGES_AT_ONCE);
            steps.add(new KeptStep.Discard(ids.subList(from, to), false, image.appliedIndex()));
        }
        Map<TopicId, KeptImage.Grace> graces = image.kept().graces();
        List<TopicId> ended =
                graces.entrySet().stream()
                        .filter(each -> over.test(each.getKey(), each.getValue().sinceMs()))
                        .map(Map.Entry::getKey)
                        .limit(MetadataLimits.CHANGES_AT_ONCE)
                        .toList();
        if (!ended.isEmpty()) {
            steps.add(new KeptStep.EndGrace(ended, image.appliedIndex()));
        }
        if (others.stream().anyMatch(kept -> kept.sinceMs() == KeptTopic.UNDATED)
                || (!image.remote().isRestoring()
                        && graces.values().stream()
                                .anyMatch(it -> it.sinceMs() == KeptTopic.UNDATED))) {
            steps.add(new KeptStep.Date(image.appliedIndex(), nowMs));
        }
        steps.addAll(abandoned(image));
        return new KeptExpiry(expired, displaced, steps);
    }

    /**
     * An entry with unknown contents may be empty, so records make room for it only beyond twice
     * the limit.
     */
    private static List<KeptTopic> displaced(
            List<KeptTopic> oldestFirst,
            long roomBytes,
            ToLongFunction<KeptTopic> heapBytes,
            Function<KeptTopic, Contents> contents) {
        long bytes = oldestFirst.stream().mapToLong(heapBytes).sum();
        List<KeptTopic> displaced = new ArrayList<>();
        List<KeptTopic> rest = new ArrayList<>();
        long unknownBytes = 0;
        for (KeptTopic kept : oldestFirst) {
            Contents known = contents.apply(kept);
            if (known == Contents.EMPTY && bytes > roomBytes) {
                displaced.add(kept);
                bytes -= heapBytes.applyAsLong(kept);
            } else {
                rest.add(kept);
                unknownBytes += known == Contents.UNKNOWN ? heapBytes.applyAsLong(kept) : 0;
            }
        }
        long toleratedBytes = Math.min(unknownBytes, roomBytes);
        for (KeptTopic kept : rest) {
            if (bytes - toleratedBytes > roomBytes) {
                displaced.add(kept);
                bytes -= heapBytes.applyAsLong(kept);
            }
        }
        return displaced;
    }

    /** A user's erasure is abandoned last. */
    private static List<KeptStep> abandoned(MetadataImage image) {
        Map<TopicId, KeptImage.Discarded> discarded = image.kept().discarded();
        int excess = Math.min(discarded.size() - MAX_DISCARDS, MetadataLimits.CHANGES_AT_ONCE);
        if (excess <= 0) {
            return List.of();
        }
        List<TopicId> oldest =
                discarded.entrySet().stream()
                        .sorted(
                                Map.Entry.comparingByValue(
                                        Comparator.comparing(KeptImage.Discarded::requested)
                                                .thenComparingLong(KeptImage.Discarded::index)))
                        .limit(excess)
                        .map(Map.Entry::getKey)
                        .toList();
        return image.brokers().values().stream()
                .filter(broker -> broker.fenced())
                .<KeptStep>map(broker -> new KeptStep.Confirm(broker.id(), oldest))
                .toList();
    }
}
