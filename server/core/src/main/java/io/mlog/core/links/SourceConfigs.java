package io.mlog.core.links;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.MlogException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The configs of a topic on a link's source, and which of them the local topic gets.
 *
 * <p>Effective values are copied, because the defaults differ: Kafka's retention of seven days
 * would otherwise become unlimited. Replication, throttling, tiering and deletion protection stay
 * local decisions. So do the {@link KeySettings} if the source does not have them, as Kafka does
 * not; they then also limit the values that are copied.
 *
 * @param effective all values, including defaults
 * @param own the names that the topic sets itself
 */
public record SourceConfigs(Map<String, String> effective, Set<String> own) {
    /**
     * The {@code max.message.bytes} of a fence, which is the size of a transaction marker. Below
     * it, open transactions hang until Kafka restarts.
     */
    public static final int FENCE_BYTES = 78;

    private static final Pattern LOCAL =
            Pattern.compile(
                    "min\\.insync\\.replicas|unclean\\..*|.*\\.throttled\\.replicas|remote\\..*|local\\..*|deletion\\.protection");

    /** Always stored, so that a change of this cluster's defaults deletes no records. */
    private static final Set<String> PINNED =
            Set.of(
                    TopicConfigs.CLEANUP_POLICY,
                    TopicConfigs.RETENTION_MS,
                    TopicConfigs.RETENTION_BYTES);

    /** Before Kafka 4.0, the default of the two limits that replaced it (KIP-937). */
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

    public SourceConfigs {
        effective = Map.copyOf(effective);
        own = Set.copyOf(own);
    }

    /** The values to set on a local topic that has these own and these effective values. */
    public Map<String, String> changes(
            Map<String, String> localOwn, Map<String, String> localEffective) {
        Map<String, String> changes = new TreeMap<>();
        KeySettings keys =
                effective.containsKey(TopicConfigs.KEY_PARTITIONER)
                        ? KeySettings.NONE
                        : KeySettings.of(localOwn);
        copied().forEach((name, ofSource) -> {
            String value = keys.permitted(name, ofSource);
            boolean stored = own.contains(name) || PINNED.contains(name);
            if (!value.equals((stored ? localOwn : localEffective).get(name))) {
                changes.put(name, value);
            }
        });
        return changes;
    }

    /** The names that are in use on the source, but that mlog lacks or whose value it rejects. */
    public List<String> unsupported() {
        return effective.entrySet().stream()
                .filter(it -> canonical(it.getKey(), it.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .filter(name -> own.contains(name) || TopicConfigs.find(name).isPresent())
                .filter(name ->
                        !name.equals(TIMESTAMP_DIFFERENCE) && !LOCAL.matcher(name).matches())
                .sorted()
                .toList();
    }

    /** The fence is recognized by its value, because a cutover to any cluster may have set it. */
    public boolean isFenced() {
        return Integer.toString(FENCE_BYTES).equals(effective.get(TopicConfigs.MAX_MESSAGE_BYTES));
    }

    /** Whether the source reports a config that only mlog has. */
    public boolean isOfMlog() {
        return effective.containsKey(TopicConfigs.FLUSH);
    }

    private Map<String, String> copied() {
        Map<String, String> values = new HashMap<>(effective);
        String difference = values.get(TIMESTAMP_DIFFERENCE);
        if (difference != null) {
            for (String name :
                    List.of(
                            TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
                            TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS)) {
                values.merge(
                        name, difference, (set, _) -> set.equals(UNLIMITED) ? difference : set);
            }
        }
        if (isFenced()) {
            values.remove(TopicConfigs.MAX_MESSAGE_BYTES);
        }
        values.keySet().removeIf(LOCAL.asMatchPredicate());
        Map<String, String> copied = new HashMap<>();
        values.forEach(
                (name, value) -> canonical(name, value).ifPresent(it -> copied.put(name, it)));
        return copied;
    }

    private static Optional<String> canonical(String name, String value) {
        try {
            return TopicConfigs.find(name).map(config -> config.check(value));
        } catch (MlogException outOfRange) {
            return Optional.empty();
        }
    }
}
