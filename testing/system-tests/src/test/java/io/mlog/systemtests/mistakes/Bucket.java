package io.mlog.systemtests.mistakes;

import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.SeaweedFs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** One test's prefix on the shared S3 server. */
record Bucket(SeaweedFs server, String prefix, ObjectStore objects) implements AutoCloseable {
    static Bucket on(SeaweedFs server) throws IOException {
        String prefix = UUID.randomUUID().toString();
        return new Bucket(server, prefix, server.open(prefix));
    }

    String url() {
        return SeaweedFs.url(prefix);
    }

    /** Makes the broker upload, expire and collect within about a second. */
    BrokerProcess configure(BrokerProcess broker) {
        return server.configure(broker, prefix)
                .flag(
                        "--remote-upload-ms",
                        "200",
                        "--remote-delete-delay-ms",
                        "600",
                        "--retention-check-interval-ms",
                        "100");
    }

    /** The keys below a directory that contain the text, in ascending order. */
    List<String> keys(String directory, String text) throws IOException {
        List<String> keys = new ArrayList<>();
        objects.forEach(
                directory,
                name -> {
                    String key = directory + name;
                    if (name.endsWith("/")) {
                        keys.addAll(keys(key, text));
                    } else if (key.contains(text)) {
                        keys.add(key);
                    }
                });
        return keys;
    }

    /** Deletes objects as a lifecycle rule does. */
    void lose(String directory, String text) throws IOException {
        for (String key : keys(directory, text)) {
            objects.delete(key);
        }
    }

    @Override
    public void close() throws IOException {
        objects.close();
    }
}
