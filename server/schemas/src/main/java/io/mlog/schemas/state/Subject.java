package io.mlog.schemas.state;

import io.mlog.services.topics.RegistryAccess;
import java.util.Comparator;

/**
 * The name of a subject. A context is a namespace with its own IDs.
 *
 * @param context {@code .} for the default context, otherwise such as {@code .staging}
 * @param name empty for the settings of a whole context
 */
public record Subject(String context, String name) implements Comparable<Subject> {
    public static final String DEFAULT_CONTEXT = ".";

    /** The owner of the global settings. */
    public static final Subject GLOBAL = new Subject(DEFAULT_CONTEXT, "");

    private static final Comparator<Subject> ORDER =
            Comparator.comparing(Subject::context).thenComparing(Subject::name);

    /** Reads {@code orders-value} or {@code :.staging:orders-value}. */
    public static Subject parse(String text) {
        return parse(text, DEFAULT_CONTEXT);
    }

    /** The same, with the context of a name that has none. */
    public static Subject parse(String text, String context) {
        if (!text.startsWith(":.")) {
            return new Subject(context, text);
        }
        int end = text.indexOf(':', 1);
        return end < 0
                ? new Subject(text.substring(1), "")
                : new Subject(text.substring(1, end), text.substring(end + 1));
    }

    /** The owner of the settings of this subject's context. */
    public Subject wholeContext() {
        return new Subject(context, "");
    }

    public boolean isWholeContext() {
        return name.isEmpty();
    }

    /** The topic whose ACLs apply to this subject. */
    public String topic() {
        return RegistryAccess.topicOf(name);
    }

    /**
     * Whether a serializer uses this subject for the topic's values, by topic or by topic and
     * record name.
     */
    public boolean isForValuesOf(String topic) {
        return name.equals(topic + "-value")
                || (name.startsWith(topic + "-")
                        && name.indexOf('-', topic.length() + 1) < 0
                        && name.equals(topic()));
    }

    @Override
    public int compareTo(Subject other) {
        return ORDER.compare(this, other);
    }

    /** The name that clients use. */
    @Override
    public String toString() {
        return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
    }
}
