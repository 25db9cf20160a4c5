package io.mlog.links.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkKeysTest {
    private static final Map<String, String> SECRETS = Map.of("sasl.password", " hunter2€\n");

    @TempDir private Path dir;

    private LinkKeys keys(String... clusterKeys) {
        return new LinkKeys(List.of(clusterKeys), new RealFileStore(), dir);
    }

    @Test
    void theFirstClusterKeyEncryptsAndAnyDecrypts() {
        String encrypted = keys("old", "new").encrypt(SECRETS);

        assertThat(new String(Base64.getDecoder().decode(encrypted), UTF_8))
                .doesNotContain("hunter2");
        assertThat(keys("old").encrypt(SECRETS)).isNotEqualTo(encrypted);
        assertThat(keys("new", "old").decrypt(encrypted)).contains(SECRETS);
        assertThat(keys("new", "old").usesEarlierKey(encrypted)).isTrue();
        assertThat(keys("old", "new").usesEarlierKey(encrypted)).isFalse();
        assertThat(keys("new").decrypt(encrypted)).isEmpty();
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void withoutAClusterKeyOnlyThePrivateKeyFileDecrypts() throws IOException {
        Path file = dir.resolve(LinkKeys.FILE);
        String first = keys().encrypt(SECRETS);
        String second = keys().encrypt(SECRETS);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(keys().decrypt(first)).contains(SECRETS);
        assertThat(keys("added later").decrypt(second)).contains(SECRETS);
        Files.delete(file);
        assertThat(keys().decrypt(first)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 32})
    void aKeyFileThatACrashLeftUnwrittenGetsANewKey(int zeros) throws IOException {
        Files.createDirectories(dir.resolve("secrets"));
        Path file = Files.write(dir.resolve(LinkKeys.FILE), new byte[zeros]);

        assertThat(keys().decrypt(keys().encrypt(SECRETS))).contains(SECRETS);
        assertThat(Files.readAllBytes(file)).hasSize(32).isNotEqualTo(new byte[32]);
    }
}
