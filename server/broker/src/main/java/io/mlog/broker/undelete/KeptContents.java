package io.mlog.broker.undelete;

import io.mlog.broker.topics.MetadataFootprint;
import io.mlog.core.kept.KeptExpiry.Contents;
import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds the empty deleted topics while kept entries exceed their memory, so that those are
 * discarded first. Owned by the current round of {@link KeptUpkeep}; does not block.
 */
final class KeptContents {
    /** An entry whose brokers did not respond is surveyed again after this time. */
    static final long RETRY_MS = 30_000;

    private final Function<KeptTopic, CompletableFuture<KeptHoldings>> survey;
    private final Map<TopicId, Surveyed> surveyed = new HashMap<>();

    private record Surveyed(long index, Contents contents, long uptimeMs) {}

    KeptContents(Function<KeptTopic, CompletableFuture<KeptHoldings>> survey) {
        this.survey = survey;
    }

    /** A retention entry can still receive records, so it never counts as empty. */
    Contents of(KeptTopic entry) {
        if (entry.cause() instanceof KeptTopic.Retention) {
            return Contents.RECORDS;
        }
        Surveyed known = surveyed.get(entry.id());
        return known == null || known.index != entry.index() ? Contents.UNKNOWN : known.contents;
    }

    /**
     * Surveys the oldest entries, one at a time, until the empty ones free enough memory. Completes
     * with false if a survey has failed.
     */
    CompletableFuture<Boolean> findEmpty(KeptImage kept, long roomBytes, long uptimeMs) {
        surveyed.entrySet()
                .removeIf(each ->
                        kept.topic(each.getKey())
                                        .filter(entry -> entry.index() == each.getValue().index)
                                        .isEmpty()
                                || (each.getValue().contents == Contents.UNKNOWN
                                        && uptimeMs - each.getValue().uptimeMs >= RETRY_MS));
        List<KeptTopic> entries = kept.oldestFirst();
        long bytes =
                entries.stream()
                        .filter(entry -> of(entry) != Contents.EMPTY)
                        .mapToLong(MetadataFootprint::keptBytes)
                        .sum();
        CompletableFuture<Long> excess = CompletableFuture.completedFuture(bytes - roomBytes);
        List<KeptTopic> unsurveyed =
                entries.stream()
                        .filter(entry -> bytes > roomBytes && of(entry) == Contents.UNKNOWN)
                        .filter(entry -> !surveyed.containsKey(entry.id()))
                        .toList();
        for (KeptTopic entry : unsurveyed) {
            excess = excess.thenCompose(excessBytes -> survey(entry, excessBytes, uptimeMs));
        }
        return excess.handle((_, failure) -> failure == null);
    }

    /** Returns the excess that remains without this entry, if it is empty. */
    private CompletableFuture<Long> survey(KeptTopic entry, long excessBytes, long uptimeMs) {
        if (excessBytes <= 0) {
            return CompletableFuture.completedFuture(excessBytes);
        }
        return survey.apply(entry)
                .thenApply(files -> {
                    surveyed.put(
                            entry.id(), new Surveyed(entry.index(), contents(files), uptimeMs));
                    return excessBytes - (files.isEmpty() ? MetadataFootprint.keptBytes(entry) : 0);
                });
    }

    private static Contents contents(KeptHoldings files) {
        if (files.isEmpty()) {
            return Contents.EMPTY;
        }
        return files.localBytes() + files.remoteBytes() > 0 ? Contents.RECORDS : Contents.UNKNOWN;
    }
}
