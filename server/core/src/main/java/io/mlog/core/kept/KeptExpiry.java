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
import java.util.function.ToLongFunction;

/**
 * What the controller does about kept topics in one round.
 *
 * @param expired the entries whose period has ended
 * @param displaced the oldest of the other entries, for which there is no memory
 * @param steps the commands for both, and for the entries that are still undated
 */
public record KeptExpiry(List<KeptTopic> expired, List<KeptTopic> displaced, List<KeptStep> steps) {
    /**
     * Beyond this number, the oldest discards no longer wait for offline brokers. Such a broker
     * sets its files aside when it returns.
     */
    static final int MAX_DISCARDS = 20_000;

    /**
     * The round for this image.
     *
     * @param nowMs dates new entries
     * @param limitMs the time by which entries expire
     * @param minAgeMs the age that an entry has at least, whatever its date is
     * @param roomBytes the heap that all entries may use
     */
    public static KeptExpiry of(
            MetadataImage image,
            long nowMs,
            long limitMs,
            ToLongFunction<KeptTopic> minAgeMs,
            long roomBytes,
            ToLongFunction<KeptTopic> heapBytes) {
        long windowMs = KeptImage.windowMs(image);
        List<KeptTopic> expired = new ArrayList<>();
        List<KeptTopic> others = new ArrayList<>();
        for (KeptTopic kept : image.kept().oldestFirst()) {
            boolean over =
                    kept.sinceMs() != KeptTopic.UNDATED
                            && Math.max(limitMs - kept.sinceMs(), minAgeMs.applyAsLong(kept))
                                    >= windowMs;
            (over || windowMs == 0 ? expired : others).add(kept);
        }
        long bytes = others.stream().mapToLong(heapBytes).sum();
        int count = 0;
        while (count < others.size() && bytes > roomBytes) {
            bytes -= heapBytes.applyAsLong(others.get(count++));
        }
        List<KeptTopic> displaced = others.subList(0, count);
        List<TopicId> ids = new ArrayList<>();
        expired.forEach(kept -> ids.add(kept.id()));
        displaced.forEach(kept -> ids.add(kept.id()));
        List<KeptStep> steps = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += MetadataLimits.CHANGES_AT_ONCE) {
            int to = Math.min(ids.size(), from + MetadataLimits.CHANGES_AT_ONCE);
            steps.add(new KeptStep.Discard(ids.subList(from, to), false, image.appliedIndex()));
        }
        if (others.stream().skip(count).anyMatch(kept -> kept.sinceMs() == KeptTopic.UNDATED)) {
            steps.add(new KeptStep.Date(image.appliedIndex(), nowMs));
        }
        steps.addAll(abandoned(image));
        return new KeptExpiry(expired, displaced, steps);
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
