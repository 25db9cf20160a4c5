package io.mlog.systemtests.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code mlog remote check} against a real S3 server and a directory. */
@Timeout(180)
@ExtendWith(SharedSeaweedFs.class)
final class RemoteCheckTest {
    private static final Duration LIMIT = Duration.ofSeconds(55);

    private final SeaweedFs server;

    RemoteCheckTest(SeaweedFs server) {
        this.server = server;
    }

    private Ran check(SeaweedFs.Identity identity, String... words) throws Exception {
        Ran ran =
                Commands.run(
                        LIMIT,
                        server.configure(
                                Launch.bin("mlog", "remote", "check").with(words), identity));
        assertThat(ran.out() + ran.err()).doesNotContain(identity.secretKey());
        return ran;
    }

    @Test
    void bucketOfAConfigurationFilePassesAndIsLeftEmpty(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("mlog.conf"), "remote-store=" + SeaweedFs.url("check"));

        Ran ran = check(SeaweedFs.WRITER, "--config", file.toString()).ok();

        assertThat(ran.out())
                .isEqualTo(
                        """
                        Checking s3://records/check at %s
                          write   ok
                          read    ok
                          list    ok
                          delete  ok
                        The store is usable.
                        """,
                        server.endpoint());
        assertThat(ran.err()).isEmpty();
        try (ObjectStore store = server.open("check")) {
            assertThat(store.list("", "")).isEmpty();
        }
    }

    @Test
    void readOnlyIdentityIsToldItsMissingPermissions() throws Exception {
        Ran ran = check(SeaweedFs.READER, SeaweedFs.url("check"));

        assertThat(ran.exit()).isOne();
        assertThat(ran.out())
                .contains(
                        "write   denied",
                        "read    ok",
                        "list    ok",
                        "delete  denied",
                        "Missing permissions: s3:PutObject, s3:DeleteObject\n",
                        "arn:aws:s3:::records/check/*");
    }

    @Test
    void missingBucketIsNamed() throws Exception {
        Ran ran = check(SeaweedFs.WRITER, "--remote-store=s3://absent/check");

        assertThat(ran.exit()).isOne();
        assertThat(ran.out())
                .contains("the bucket does not exist", "The store is not usable.")
                .doesNotContain("Missing permissions");
    }

    @Test
    void wrongSecretKeyIsNotReportedAsAMissingPermission() throws Exception {
        Ran ran =
                check(
                        new SeaweedFs.Identity(SeaweedFs.WRITER.accessKey(), "dummy-and-wrong"),
                        SeaweedFs.url("check"));

        assertThat(ran.exit()).isOne();
        assertThat(ran.out())
                .contains("the secret key does not match")
                .doesNotContain("Missing permissions");
    }

    @Test
    void directoryMustExist(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("my store");
        Ran missing = check(SeaweedFs.WRITER, "file://" + store);
        Files.createDirectory(store);

        assertThat(missing.exit()).isOne();
        assertThat(missing.out()).contains("does not exist: create or mount it");
        assertThat(check(SeaweedFs.WRITER, "file://" + store).ok().out()).contains("is usable");
    }

    @Test
    void callWithoutAStoreIsWrongUsage() throws Exception {
        Ran ran = check(SeaweedFs.WRITER);

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("remote-store is not set");
    }

    @Test
    void wrongSettingAmongTheArgumentsIsNamed() throws Exception {
        Ran ran = check(SeaweedFs.WRITER, SeaweedFs.url("check"), "--remote-regoin", "us-east-1");

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("did you mean --remote-region?");
    }

    @Test
    void missingFileOfASettingIsWrongUsage(@TempDir Path directory) throws Exception {
        Path ca = directory.resolve("absent.pem");

        Ran ran = check(SeaweedFs.WRITER, SeaweedFs.url("check"), "--remote-ca=" + ca);

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains(ca + " does not exist");
    }
}
