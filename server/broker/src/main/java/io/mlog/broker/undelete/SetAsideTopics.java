package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.KeptReplica.Kind;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.KeptLog;
import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.undelete.KeptRetentionLog;
import io.mlog.storage.undelete.SetAsideLogs;
import io.mlog.storage.undelete.SetAsideLogs.Origin;
import io.mlog.storage.undelete.UndeletableRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Presents the data that this broker has set aside as topics that can be undeleted. The unknown
 * directories of one topic share an ID, and so do its truncation files. Every broker derives the
 * same IDs from the metadata. A kept directory that the metadata does not know has the ID in its
 * name.
 *
 * <p>Any thread; all methods block. The monitor guards the files.
 */
public final class SetAsideTopics {
    /** The arguments with which {@code mlog topic undelete} finds such data. */
    public record Entry(String topic, TopicId id) {}

    private final int brokerId;
    private final DataDirectory directory;
    private final KeptDirectories kept;
    private final Supplier<MetadataImage> metadata;
    private final SetAsideLogs logs;

    SetAsideTopics(int brokerId, DataDirectory directory, Supplier<MetadataImage> metadata) {
        this.brokerId = brokerId;
        this.directory = directory;
        this.kept = directory.kept();
        this.metadata = metadata;
        this.logs = new SetAsideLogs(directory);
    }

    /** Whether the metadata has the ID, so that no data that was set aside can have it. */
    static boolean isKnown(MetadataImage image, TopicId id) {
        return image.topic(id).isPresent()
                || image.kept().topics().containsKey(id)
                || image.kept().discarded().containsKey(id);
    }

    /** All logs with their sizes, but without offsets. Reads no batch, and waits for no copy. */
    List<KeptReplica> overview() throws IOException {
        return list(_ -> true, false);
    }

    /** The logs with these IDs. Reads their files the first time. */
    synchronized List<KeptReplica> list(Set<TopicId> ids) throws IOException {
        return list(ids::contains, true);
    }

    private List<KeptReplica> list(Predicate<TopicId> wanted, boolean withOffsets)
            throws IOException {
        List<KeptReplica> found = new ArrayList<>();
        for (PartitionName name : orphans(wanted)) {
            List<UndeletableRange> ranges = withOffsets ? orphanRanges(name) : List.of();
            add(found, name, Kind.UNKNOWN, ranges, kept.sizeBytes(key(name)));
        }
        for (var each : files(wanted).entrySet()) {
            PartitionName name = each.getKey().name();
            if (!kept.has(key(name))) {
                Kind kind = each.getKey().truncated() ? Kind.TRUNCATED : Kind.UNKNOWN;
                List<UndeletableRange> ranges =
                        withOffsets ? logs.ranges(each.getValue()) : List.of();
                add(found, name, kind, ranges, logs.sizeBytes(each.getValue()));
            }
        }
        return found;
    }

    /** Gives every partition with this ID a kept directory that can be opened as a log. */
    synchronized void prepare(TopicId id) throws IOException {
        for (PartitionName name : orphans(id::equals)) {
            new KeptRetentionLog(directory, name).complete((_, _) -> List.of());
        }
        for (var each : files(id::equals).entrySet()) {
            if (!kept.has(key(each.getKey().name()))) {
                logs.copy(each.getValue(), each.getKey().name());
            }
        }
    }

    synchronized void discard(TopicId id) throws IOException {
        for (List<Path> files : files(id::equals).values()) {
            logs.delete(files);
        }
        kept.exclusively(() -> {
            kept.delete(orphans(id::equals).stream().map(SetAsideTopics::key).toList());
            return id;
        });
    }

    /** The entries for the data in a child of the data directory. Reads no batch. */
    public List<Entry> entriesIn(Path child) throws IOException {
        MetadataImage image = metadata.get();
        List<PartitionName> names = new ArrayList<>();
        if (KeptDirectories.isKept(child)) {
            nameOf(child).filter(name -> !isKnown(image, name.topicId())).ifPresent(names::add);
        }
        logs.filesIn(child).keySet().forEach(origin -> names.add(renamed(image, origin).name()));
        return names.stream()
                .map(name -> new Entry(name.topicPartition().topic(), name.topicId()))
                .toList();
    }

    /** The kept directories whose IDs the metadata does not know. */
    public List<Path> orphanDirectories() throws IOException {
        return orphans(_ -> true).stream().map(name -> kept.path(key(name))).toList();
    }

    private List<PartitionName> orphans(Predicate<TopicId> wanted) throws IOException {
        List<TopicIdPartition> all = kept.list();
        MetadataImage image = metadata.get();
        List<PartitionName> names = new ArrayList<>();
        for (TopicIdPartition each : all) {
            if (wanted.test(each.topicId()) && !isKnown(image, each.topicId())) {
                nameOf(kept.path(each))
                        .filter(name -> key(name).equals(each))
                        .ifPresent(names::add);
            }
        }
        return names;
    }

    private Optional<PartitionName> nameOf(Path child) throws IOException {
        try {
            return Optional.of(
                    PartitionDirectories.readName(
                            directory.files(), child.resolve(PartitionName.FILE)));
        } catch (NoSuchFileException | DamagedFileException _) {
            return Optional.empty();
        }
    }

    private List<UndeletableRange> orphanRanges(PartitionName name) throws IOException {
        List<UndeletableRange> ranges = new KeptRetentionLog(directory, name).ranges(0);
        if (!ranges.isEmpty()) {
            return ranges;
        }
        KeptLog log = kept.describe(key(name));
        return List.of(
                new UndeletableRange(
                        log.startOffset(),
                        log.endOffset(),
                        log.lastEpoch(),
                        kept.sizeBytes(key(name))));
    }

    /** The files by the partition as which they would come back. */
    private Map<Origin, List<Path>> files(Predicate<TopicId> wanted) throws IOException {
        MetadataImage image = metadata.get();
        Map<Origin, List<Path>> files = new LinkedHashMap<>();
        logs.files()
                .forEach((origin, paths) -> {
                    Origin target = renamed(image, origin);
                    if (wanted.test(target.name().topicId())) {
                        files.put(target, paths);
                    }
                });
        return files;
    }

    /** The files that remain after an undeletion get the next ID. */
    private static Origin renamed(MetadataImage image, Origin origin) {
        for (int attempt = 0; ; attempt++) {
            String seed = origin.name().topicId() + "/" + origin.truncated() + "/" + attempt;
            TopicId id = TopicId.of(UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)));
            if (!isKnown(image, id)) {
                return new Origin(
                        new PartitionName(origin.name().topicPartition(), id), origin.truncated());
            }
        }
    }

    /** Files without an intact batch are listed too, so that they can be discarded. */
    private void add(
            List<KeptReplica> found,
            PartitionName name,
            Kind kind,
            List<UndeletableRange> ranges,
            long bytes) {
        for (UndeletableRange range :
                ranges.isEmpty() ? List.of(UndeletableRange.unknown(bytes)) : ranges) {
            found.add(
                    new KeptReplica(
                            brokerId,
                            name.topicId(),
                            name.topicPartition().topic(),
                            name.topicPartition().partition(),
                            kind,
                            range.startOffset(),
                            range.endOffset(),
                            range.startOffset(),
                            false,
                            range.lastEpoch(),
                            range.bytes()));
        }
    }

    private static TopicIdPartition key(PartitionName name) {
        return new TopicIdPartition(name.topicId(), name.topicPartition().partition());
    }
}
