package io.mlog.systemtests.tiering;

import io.mlog.client.AdminClient;
import io.mlog.systemtests.harness.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A remote store in a directory. */
public record StoreDirectory(Path root) {
    /** Makes a broker upload, expire and collect within about a second. */
    static final List<String> PROMPT_FLAGS =
            List.of(
                    "--remote-upload-ms",
                    "300",
                    "--remote-delete-delay-ms",
                    "1000",
                    "--retention-check-interval-ms",
                    "100");

    public static StoreDirectory in(Path directory) throws IOException {
        return new StoreDirectory(Files.createDirectory(directory.resolve("store")));
    }

    public String[] flags() {
        return Stream.concat(Stream.of("--remote-store", "file://" + root), PROMPT_FLAGS.stream())
                .toArray(String[]::new);
    }

    /** Permanently deletes what the cluster keeps of a deleted topic or a shortened retention. */
    public static void discard(String addresses, String topic) {
        try (AdminClient admin = AdminClient.connect(addresses)) {
            var kept = admin.deletedTopics();
            var _ = kept.discard(kept.listFromMetadata(Optional.of(topic)).entries());
        }
    }

    /** The objects of a topic whose names end with the suffix. */
    public List<Path> objects(TieredTopic topic, String suffix) throws Exception {
        return Folders.files(root).stream()
                .filter(path -> path.toString().contains("/" + topic.id() + "/"))
                .filter(path -> path.toString().endsWith(suffix))
                .toList();
    }

    long dataBytes(TieredTopic topic) throws Exception {
        return objects(topic, ".data").stream().mapToLong(path -> path.toFile().length()).sum();
    }
}
