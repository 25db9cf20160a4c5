package io.mlog.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DirectoryListingTest {
    private static final Path ROOT = Path.of("/mnt/store");

    private final MemoryFileStore files = new MemoryFileStore(() -> 0);
    private final ObjectStore store = new DirectoryObjectStore(files, ROOT);

    DirectoryListingTest() throws IOException {
        files.createDirectories(ROOT);
        store.put("source/cluster/backup", ObjectStore.Content.of(ByteBuffer.allocate(1)));
    }

    @Test
    void directoryOfAnotherUserIsNotReportedAsEmpty() {
        ObjectStore denied = withoutAccessTo(ROOT.resolve("source"));

        assertThatThrownBy(() -> denied.list("source/cluster/", ""))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContainingAll("source/cluster", "permission denied");
    }

    @Test
    void rootBelowADirectoryOfAnotherUserIsNotReportedAsMissing() {
        ObjectStore denied = withoutAccessTo(Path.of("/mnt"));

        assertThatThrownBy(() -> denied.list("", "")).hasMessageContaining("permission denied");
    }

    @Test
    void missingDirectoryAndObjectHaveNoNames() throws IOException {
        assertThat(store.list("absent/cluster/", "")).isEmpty();
        assertThat(store.list("source/cluster/backup/", "")).isEmpty();
    }

    @Test
    void directoriesOfTheFileSystemAreNotListed() throws IOException {
        files.createDirectories(ROOT.resolve("lost+found"));
        files.createDirectories(ROOT.resolve(".snapshot"));

        assertThat(store.list("", "")).containsExactly("source/");
    }

    /** Behaves as the JDK does below a directory without permissions. Tests may run as root. */
    private ObjectStore withoutAccessTo(Path closed) {
        return new DirectoryObjectStore(
                (FileStore)
                        Proxy.newProxyInstance(
                                FileStore.class.getClassLoader(),
                                new Class<?>[] {FileStore.class},
                                (_, method, arguments) -> {
                                    Path path = (Path) arguments[0];
                                    if (path.startsWith(closed) && !path.equals(closed)) {
                                        if (method.getReturnType() == boolean.class) {
                                            return false;
                                        }
                                        throw new AccessDeniedException(path.toString());
                                    }
                                    try {
                                        return method.invoke(files, arguments);
                                    } catch (InvocationTargetException failure) {
                                        throw failure.getCause();
                                    }
                                }),
                ROOT);
    }
}
