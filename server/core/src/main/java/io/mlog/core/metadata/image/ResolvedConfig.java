package io.mlog.core.metadata.image;

/** The effective value of a config for a topic, and its source. */
public record ResolvedConfig(TopicConfig config, String value, Source source) {
    /** The source of a value. */
    public enum Source {
        /** Set for the topic. */
        TOPIC,
        /** The broker's setting for topics without their own. */
        BROKER,
        /** The default in {@link TopicConfigs}. */
        DEFAULT
    }
}
