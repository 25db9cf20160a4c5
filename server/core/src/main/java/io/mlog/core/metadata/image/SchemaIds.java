package io.mlog.core.metadata.image;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The schema IDs that may be in use. The metadata keeps them, so that they are not assigned again
 * when the schemas topic loses records. The reserved IDs only rise.
 *
 * @param floor the IDs up to this one may be in use in every context
 * @param byContext the highest ID of each context
 * @param stored the highest ID of each context whose schema the topic must have, to detect a loss
 */
public record SchemaIds(int floor, Map<String, Integer> byContext, Map<String, Integer> stored) {
    public static final SchemaIds NONE = new SchemaIds(0, Map.of());

    private static final int SKIPPED = 1_000_000;
    private static final int MAX_CONTEXTS = 512;
    private static final int MAX_NAME_LENGTH = 255;

    public SchemaIds {
        byContext = Map.copyOf(byContext);
        stored = Map.copyOf(stored);
    }

    public SchemaIds(int floor, Map<String, Integer> byContext) {
        this(floor, byContext, Map.of());
    }

    /** Replaces the stored IDs, and leaves out the contexts that exceed the limits. */
    public SchemaIds withStored(Map<String, Integer> ids) {
        return new SchemaIds(floor, byContext, NONE.with(new SchemaIds(0, ids)).byContext);
    }

    /** The highest ID that may be in use in the context; 0 if there is none. */
    public int highest(String context) {
        return Math.max(floor, byContext.getOrDefault(context, 0));
    }

    /**
     * The reserved IDs of both. Among too many contexts, those with the lowest IDs raise the floor
     * instead, which leaves the IDs of the others unchanged. A context with a long name does so
     * too.
     */
    public SchemaIds with(SchemaIds other) {
        int raisedFloor = Math.max(floor, other.floor);
        Map<String, Integer> merged = new TreeMap<>(byContext);
        for (Map.Entry<String, Integer> each : new TreeMap<>(other.byContext).entrySet()) {
            String context = each.getKey();
            if (context.length() <= MAX_NAME_LENGTH) {
                merged.merge(context, each.getValue(), Math::max);
            } else {
                raisedFloor = Math.max(raisedFloor, each.getValue());
            }
        }
        if (merged.size() > MAX_CONTEXTS) {
            List<String> lowest =
                    merged.entrySet().stream()
                            .sorted(Map.Entry.comparingByValue())
                            .limit(merged.size() - MAX_CONTEXTS)
                            .map(Map.Entry::getKey)
                            .toList();
            for (String context : lowest) {
                raisedFloor = Math.max(raisedFloor, Objects.requireNonNull(merged.remove(context)));
            }
        }
        return new SchemaIds(raisedFloor, merged, stored);
    }

    /** The IDs that may be in use if later metadata was lost, also in contexts created since. */
    public SchemaIds afterLoss() {
        Map<String, Integer> raised = new TreeMap<>(byContext);
        raised.replaceAll((_, id) -> farAbove(id));
        return new SchemaIds(farAbove(floor), raised, stored);
    }

    private static int farAbove(int id) {
        return id + Math.min(SKIPPED, (Integer.MAX_VALUE - id) / 2);
    }
}
