package io.mlog.services.topics;

import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.text.ClosestName;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds typing errors in the names of topic configs, before a request becomes a command. The
 * metadata's own rules accept such names, and must continue to, so that stored commands replay.
 */
public final class ConfigNames {
    /**
     * Covers two swapped letters. The configs of other Kafka versions and vendors are further from
     * every known name: Redpanda's {@code flush.bytes} is four edits from {@code flush.ms}.
     */
    private static final int MOST_EDITS = 2;

    private ConfigNames() {}

    /**
     * Returns the name if mlog has that config.
     *
     * @throws MlogException INVALID_CONFIG otherwise, with a suggestion if there is one
     */
    public static String requireKnown(String name) {
        rejectNearMiss(name);
        return TopicConfigs.known(name).name();
    }

    /** Throws INVALID_CONFIG for a near miss of a known name. Case and separators are no edits. */
    public static void rejectNearMiss(String name) {
        if (TopicConfigs.find(name).isPresent()) {
            return;
        }
        Optional<String> meant =
                ClosestName.among(
                        TopicConfigs.all().stream().map(TopicConfig::name).toList(),
                        name.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.'),
                        MOST_EDITS);
        if (meant.isPresent()) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "'%s' is not a topic config; did you mean '%s'?".formatted(name, meant.get()));
        }
    }
}
