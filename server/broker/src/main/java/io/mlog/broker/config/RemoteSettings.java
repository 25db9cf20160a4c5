package io.mlog.broker.config;

import static io.mlog.broker.config.SettingForms.number;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The part of the table of {@link Settings} about tiered storage. */
public final class RemoteSettings {
    public static final Setting<String> STORE =
            new Setting<>(
                    "remote-store",
                    new ValueKind.Name(Pattern.compile("file:///.*"), "file:///PATH", "URL"),
                    Optional.empty(),
                    "Where tiered topics and the cluster's backup are stored. Use the same on every broker.");
    public static final Setting<Long> UPLOAD_MS =
            number(
                    "remote-upload-ms",
                    600_000,
                    100,
                    TimeUnit.DAYS.toMillis(7),
                    "ms",
                    "Time within which a committed record of a tiered topic is uploaded.");
    public static final Setting<Long> UPLOAD_BYTES_PER_SECOND =
            number(
                    "remote-upload-bytes-per-second",
                    256L << 20,
                    1L << 20,
                    1L << 40,
                    "bytes per second",
                    "Limit for the average rate of this broker's uploads.");
    public static final Setting<Long> CACHE_BYTES =
            number(
                    "remote-cache-bytes",
                    1L << 30,
                    16L << 20,
                    1L << 44,
                    "bytes",
                    "Disk space for records that were read from the remote store.");
    public static final Setting<Long> DELETE_DELAY_MS =
            number(
                    "remote-delete-delay-ms",
                    3_600_000,
                    200,
                    TimeUnit.DAYS.toMillis(7),
                    "ms",
                    "Time for which unused objects and earlier backups of the metadata stay in the remote store. The controller's value applies.");

    static final List<Setting<?>> ALL =
            List.of(STORE, UPLOAD_MS, UPLOAD_BYTES_PER_SECOND, CACHE_BYTES, DELETE_DELAY_MS);

    private RemoteSettings() {}
}
