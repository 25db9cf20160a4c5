package io.mlog.cli.terminal;

import io.mlog.client.AdminClient;
import io.mlog.model.MlogException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The objects that a confirmation applies to. They are read before the question and after it, so a
 * command that needs no confirmation sends no further request. One thread.
 */
public final class ShownObjects {
    private final Map<String, Supplier<Object>> readers = new LinkedHashMap<>();
    private final Map<String, Object> remembered = new HashMap<>();

    /**
     * Adds an object.
     *
     * @param what its name in a message, such as {@code link old}
     * @param identity reads a value that differs if the object was replaced
     */
    public ShownObjects object(String what, Supplier<Object> identity) {
        readers.put(what, identity);
        return this;
    }

    public ShownObjects topics(AdminClient admin, Collection<String> topics) {
        topics.forEach(topic -> topic(admin, topic));
        return this;
    }

    public ShownObjects topic(AdminClient admin, String topic) {
        return object("topic " + topic, () -> admin.describeTopic(topic).topicId());
    }

    public ShownObjects group(AdminClient admin, String group) {
        return object("group " + group, () -> admin.describeGroup(group).fingerprint());
    }

    public ShownObjects link(AdminClient admin, String link) {
        return object("link " + link, () -> admin.links().describe(link).sourceClusterId());
    }

    void remember() {
        readers.forEach((what, identity) -> remembered.put(what, read(identity)));
    }

    /**
     * The first object that differs from what was remembered. The next question has new objects.
     */
    Optional<String> changed() {
        Optional<String> changed =
                readers.entrySet().stream()
                        .filter(each ->
                                !read(each.getValue()).equals(remembered.get(each.getKey())))
                        .map(Map.Entry::getKey)
                        .findFirst();
        readers.clear();
        return changed;
    }

    /** A missing or hidden object must also stay so. */
    private static Object read(Supplier<Object> identity) {
        try {
            return identity.get();
        } catch (MlogException unreadable) {
            return unreadable.code();
        }
    }
}
