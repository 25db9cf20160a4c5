package io.mlog.config;

import static io.mlog.config.RemoteSettings.ACCESS_KEY;
import static io.mlog.config.RemoteSettings.CA;
import static io.mlog.config.RemoteSettings.CREDENTIALS;
import static io.mlog.config.RemoteSettings.ENDPOINT;
import static io.mlog.config.RemoteSettings.REGION;
import static io.mlog.config.RemoteSettings.SECRET_KEY;
import static io.mlog.config.RemoteSettings.SECRET_KEY_FILE;

import io.mlog.storage.remote.Bucket;
import java.util.List;
import java.util.Optional;

/** Combines the settings for an S3 bucket, and rejects combinations that cannot work. */
public final class BucketConfig {
    /** Servers that have no regions accept this one. */
    private static final String DEFAULT_REGION = "us-east-1";

    private BucketConfig() {}

    /**
     * Reads the files that the settings name. Blocks.
     *
     * @throws ConfigRefusedException naming the setting that is missing or wrong
     */
    public static Bucket of(StoreUrl.InBucket url, SettingValues values) {
        requireComplete(url, values);
        Optional<SettingFile> ca = values.find(CA).map(path -> values.fileOf(CA, path));
        return new Bucket(
                url.bucket(),
                url.prefix(),
                values.find(ENDPOINT),
                values.find(REGION).orElse(DEFAULT_REGION),
                values.find(ACCESS_KEY)
                        .map(id -> new Bucket.Keys(id.text().strip(), secretKey(values).strip())),
                ca.isPresent() ? TrustedCertificates.of(ca, "") : List.of());
    }

    /** Reads no file. */
    static void requireComplete(SettingValues values) {
        if (values.sourceOf(SECRET_KEY) == SettingValues.Source.FLAG) {
            throw new ConfigRefusedException(
                    "remote-secret-key must not be a flag, because every user of this machine can see it in the process list: use MLOG_REMOTE_SECRET_KEY, the configuration file or remote-secret-key-file");
        }
        if (values.find(RemoteSettings.STORE).orElse(null) instanceof StoreUrl.InBucket url) {
            requireComplete(url, values);
        }
    }

    private static void requireComplete(StoreUrl.InBucket url, SettingValues values) {
        if (values.find(REGION).isEmpty() && values.find(ENDPOINT).isEmpty()) {
            throw new ConfigRefusedException(
                    "the remote store %s requires remote-region for Amazon S3, or remote-endpoint for another server"
                            .formatted(url));
        }
        boolean hasId = values.find(ACCESS_KEY).isPresent();
        boolean hasSecret = values.find(SECRET_KEY).isPresent();
        boolean hasFile = values.find(SECRET_KEY_FILE).isPresent();
        if (values.of(CREDENTIALS) == RemoteSettings.Credentials.CHAIN) {
            if (hasId || hasSecret || hasFile) {
                throw new ConfigRefusedException(
                        "remote-credentials=chain does not use remote-access-key and remote-secret-key: remove the keys, or set remote-credentials=keys");
            }
        } else if (!hasId || !(hasSecret || hasFile)) {
            throw new ConfigRefusedException(
                    "the remote store %s requires credentials: set remote-access-key and remote-secret-key, or remote-credentials=chain for an IAM role or the AWS_* variables"
                            .formatted(url));
        } else if (hasSecret && hasFile) {
            throw new ConfigRefusedException(
                    "remote-secret-key and remote-secret-key-file are both set: remove one of them");
        }
    }

    private static String secretKey(SettingValues values) {
        return values.find(SECRET_KEY_FILE)
                .map(path -> values.fileOf(SECRET_KEY_FILE, path))
                .map(file -> SECRET_KEY.parse(file.read().strip(), "the file " + file.path()))
                .orElseGet(() -> values.of(SECRET_KEY))
                .text();
    }
}
