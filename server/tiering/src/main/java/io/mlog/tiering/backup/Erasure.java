package io.mlog.tiering.backup;

import io.mlog.model.TopicId;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The marker {@code CLUSTER_ID/erased/INDEX.TOPIC_ID}. It says that a discard has deleted objects
 * of a topic to which the backups before {@code index} may refer. A restore of such a backup takes
 * only those records of the topic that the backup with that index also has.
 */
public record Erasure(long index, TopicId topic) {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})\\.([\\w-]{22})");

    /** Lists a cluster's markers. Blocks. */
    public static List<Erasure> list(ObjectStore store, String cluster) throws IOException {
        List<Erasure> all = new ArrayList<>();
        store.forEach(
                Keys.erasures(cluster),
                name -> {
                    Matcher parts = NAME.matcher(name);
                    if (parts.matches()) {
                        all.add(
                                new Erasure(
                                        Long.parseLong(parts.group(1)),
                                        TopicId.parse(parts.group(2))));
                    }
                });
        return all;
    }

    String key(String cluster) {
        return Keys.erasures(cluster) + index + "." + topic;
    }
}
