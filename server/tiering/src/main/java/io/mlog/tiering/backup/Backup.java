package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One copy of a cluster's metadata in the remote store.
 *
 * @param index of the last command that it contains
 * @param timeMs when it was written, by the controller's clock
 */
public record Backup(String cluster, long index, long timeMs) {
    private static final Pattern NAME = Pattern.compile("0(\\d{18})-(\\d{1,18})\\.image");
    private static final int MOST_BYTES = 256 << 20;

    public String key() {
        return Keys.backups(cluster) + String.format(Locale.ROOT, "%019d-%d.image", index, timeMs);
    }

    /** The backups of a cluster, the oldest first. Blocks. */
    public static List<Backup> list(ObjectStore store, String cluster) throws IOException {
        List<Backup> found = new ArrayList<>();
        store.forEach(
                Keys.backups(cluster),
                name -> {
                    Matcher parts = NAME.matcher(name);
                    if (parts.matches()) {
                        found.add(
                                new Backup(
                                        cluster,
                                        Long.parseLong(parts.group(1)),
                                        Long.parseLong(parts.group(2))));
                    }
                });
        found.sort(Comparator.comparingLong(Backup::index).thenComparingLong(Backup::timeMs));
        return found;
    }

    /** The keys that crashes left in a directory store while they wrote earlier backups. Blocks. */
    List<String> unfinishedBefore(ObjectStore store) throws IOException {
        List<String> keys = new ArrayList<>();
        store.forEach(
                Keys.backups(cluster),
                name -> {
                    String key = Keys.backups(cluster) + name;
                    if (name.endsWith(".image" + CheckedFile.TEMPORARY)
                            && key.compareTo(key()) < 0) {
                        keys.add(key);
                    }
                });
        return keys;
    }

    /** Blocks. */
    void write(ObjectStore store, BackupContents contents) throws IOException {
        store.put(
                key(),
                ObjectStore.Content.of(
                        CheckedFile.encode(FileKind.CLUSTER_BACKUP, contents.encode())));
    }

    /** Stores {@code image} as a new backup. Blocks. */
    public static Backup write(
            ObjectStore store, MetadataImage image, long timeMs, BackupCipher cipher)
            throws IOException {
        Backup backup = new Backup(image.clusterId(), image.appliedIndex(), timeMs);
        backup.write(store, BackupContents.of(image, cipher));
        return backup;
    }

    /** The image, without its users. Blocks. */
    public MetadataImage read(ObjectStore store) throws IOException {
        return contents(store).image();
    }

    /** Blocks. */
    public BackupContents contents(ObjectStore store) throws IOException {
        try (ReadableByteChannel in = store.get(key(), 0, -1)) {
            ByteBuffer bytes = ByteBuffer.wrap(Channels.newInputStream(in).readNBytes(MOST_BYTES));
            return CheckedFile.decode(FileKind.CLUSTER_BACKUP, bytes)
                    .flatMap(BackupContents::decode)
                    .filter(read ->
                            read.image().appliedIndex() == index
                                    && read.image().clusterId().equals(cluster))
                    .orElseThrow(() ->
                            new CorruptObjectException(
                                    "the remote store returned corrupt data for " + key()));
        } catch (MetadataFormatException unreadable) {
            throw new IOException(
                    key() + " cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }
}
