package io.mlog.groups.embed;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/** The group configs that Kafka does not have. They need metadata version 11. */
public final class OwnGroupConfigs {
    public static final String DEAD_LETTER_WAIT = "errors.deadletterqueue.wait.enable";

    static final ConfigDef DEFINITIONS =
            new ConfigDef()
                    .define(
                            DEAD_LETTER_WAIT,
                            ConfigDef.Type.BOOLEAN,
                            false,
                            ConfigDef.Importance.MEDIUM,
                            "Whether records wait, instead of being discarded, while the dead-letter topic is missing or rejects them.");

    private OwnGroupConfigs() {}

    public static boolean contains(String name) {
        return DEFINITIONS.names().contains(name);
    }

    /** The configs that Kafka's coordinator knows. */
    static Map<String, String> without(Map<String, String> set) {
        Map<String, String> rest = new HashMap<>(set);
        rest.keySet().removeAll(DEFINITIONS.names());
        return rest;
    }
}
