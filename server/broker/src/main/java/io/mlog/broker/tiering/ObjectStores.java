package io.mlog.broker.tiering;

import io.mlog.broker.config.RemoteSettings;
import io.mlog.broker.config.SettingValues;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.remote.DirectoryObjectStore;
import io.mlog.storage.remote.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;

/** Opens the store that the settings name. */
public final class ObjectStores {
    private ObjectStores() {}

    /** Blocks. */
    public static ObjectStore open(SettingValues settings, FileStore files) throws IOException {
        String url =
                settings.find(RemoteSettings.STORE)
                        .orElseThrow(
                                () -> new IOException("remote-store is not set on this broker"));
        return new DirectoryObjectStore(files, Path.of(URI.create(url)));
    }
}
