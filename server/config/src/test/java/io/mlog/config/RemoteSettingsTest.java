package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.storage.remote.Bucket;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RemoteSettingsTest {
    private static SettingValues resolve(String... flags) {
        return SettingValues.resolve(FlagWords.parse(List.of(flags)), Map.of(), ConfigFile.empty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    s3://logs                      | s3://logs
                    s3://logs/                     | s3://logs
                    S3://logs//Prod/eu//           | s3://logs/Prod/eu
                    "s3://logs/my prefix"          | s3://logs/my prefix
                    ' s3://logs/a@b '              | s3://logs/a@b
                    FILE:///mnt/store/             | file:///mnt/store
                    file:/mnt/store                | file:///mnt/store
                    file://localhost/mnt/./store   | file:///mnt/store
                    file:///mnt/my store+1         | file:///mnt/my store+1
                    file:///mnt/my%20store         | file:///mnt/my store
                    file:///mnt/100%               | file:///mnt/100%25
                    """)
    void ordinaryUrlsAreAccepted(String typed, String normal) {
        StoreUrl url = resolve("--remote-store", typed).of(RemoteSettings.STORE);

        assertThat(url).hasToString(normal).isEqualTo(StoreUrl.parse(normal));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store    | /mnt/store                       | or file:///PATH
                    store    | file://mnt/store                 | or file:///PATH
                    store    | file:///$HOME/store              | not expanded
                    store    | https://logs.s3.test             | s3://BUCKET/PREFIX
                    store    | s3://                            | name of a bucket
                    store    | s3://minio:9000/logs             | belongs in remote-endpoint
                    store    | s3://logs/a/../b                 | the names . and ..
                    store    | s3://id:hunter2@logs/prod        | must not contain credentials
                    store    | s3://id:hunter2/x@logs           | must not contain credentials
                    store    | s3://logs/prod?secret=hunter2    | must not contain ?
                    store    | gs://id:hunter2@logs             | s3://BUCKET/PREFIX
                    endpoint | minio:9000                       | http://HOST[:PORT]
                    endpoint | http://minio:99999               | http://HOST[:PORT]
                    endpoint | http://my_minio:9000             | underscore
                    endpoint | https://id:hunter2@s3.test       | must not contain credentials
                    endpoint | https://s3.test/?secret=hunter2  | http://HOST[:PORT]
                    """)
    void wrongUrlIsRejectedWithoutShowingItsSecret(String setting, String typed, String advice) {
        assertThatThrownBy(() -> resolve("--remote-" + setting, typed))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --remote-credentials=chain                                          | requires remote-region
                    --remote-region=r                                                   | requires credentials
                    --remote-region=r --remote-access-key=id                            | requires credentials
                    --remote-region=r --remote-secret-key-file=f                        | requires credentials
                    --remote-region=r --remote-credentials=chain --remote-access-key=id | remove the keys
                    --remote-region=r --remote-access-key=id --remote-secret-key=hunter2 | process list
                    --remote-secret-key=hunter2 --remote-secret-key=hunter2             | given twice
                    """)
    void incompleteSettingsForABucketAreRejected(String flags, String advice) {
        assertThatThrownBy(() ->
                        BrokerConfig.ofFlags(("--remote-store=s3://logs " + flags).split(" ")))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void lineBreakAfterAKeyIsIgnored() {
        SettingValues values =
                BrokerConfig.read(
                                List.of("--remote-region=r"),
                                Map.of(
                                        "MLOG_REMOTE_ACCESS_KEY",
                                        "id\n",
                                        "MLOG_REMOTE_SECRET_KEY",
                                        "hunter2\r\n"))
                        .settings();

        assertThat(BucketConfig.of(new StoreUrl.InBucket("logs", ""), values).keys())
                .contains(new Bucket.Keys("id", "hunter2"));
    }

    @Test
    void secretKeyIsReadFromAFileNextToTheConfiguration(@TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("secret"), "\uFEFFhunter2/+ \r\n");
        Path file =
                Files.writeString(
                        directory.resolve("mlog.conf"),
                        """
                        remote-store=s3://logs/prod
                        remote-endpoint=HTTP://127.0.0.1:9000/
                        remote-access-key=id
                        remote-secret-key-file=secret
                        """);
        List<String> flags = List.of("--config", file.toString());
        SettingValues values = BrokerConfig.read(flags, Map.of()).settings();

        Bucket bucket =
                BucketConfig.of((StoreUrl.InBucket) values.of(RemoteSettings.STORE), values);

        assertThat(bucket.keys()).contains(new Bucket.Keys("id", "hunter2/+"));
        assertThat(bucket.endpoint()).contains(URI.create("http://127.0.0.1:9000"));
        assertThat(bucket.region()).isEqualTo("us-east-1");
        assertThat(bucket.toString()).doesNotContain("hunter2");
        assertThatThrownBy(() -> BrokerConfig.read(flags, Map.of("MLOG_REMOTE_SECRET_KEY", "x")))
                .hasMessageContaining("both set");
    }
}
