package io.mlog.systemtests.remote;

import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(180)
@ExtendWith(SharedSeaweedFs.class)
final class S3StoreTest extends ObjectStoreContract {
    private final SeaweedFs server;

    S3StoreTest(SeaweedFs server) {
        this.server = server;
    }

    @Override
    ObjectStore open(String prefix) throws IOException {
        return server.open("contract/" + prefix);
    }

    @Override
    int pageSize() {
        return 1000;
    }

    @Override
    void createAll(String prefix, List<String> keys) throws IOException {
        try (ObjectStore store = open(prefix)) {
            for (String key : keys) {
                store.put(key, content(new byte[0]));
            }
        }
    }
}
