package io.mlog.simulation;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.RemoteFormat;
import io.mlog.tiering.objects.Keys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks each change of one partition's remote log against the store and the committed batches. */
final class RemoteLogWatch {
    private final TopicIdPartition id;
    private final String name;
    private final SimulatedStore store;
    private final CommittedRecords records;
    private final Counts counts;
    private final Map<RemoteLog.Version, List<Listed>> manifests = new HashMap<>();
    private final Set<String> verified = new HashSet<>();
    private RemoteLog present = RemoteLog.NONE;

    /** An object that a manifest needs while the remote log starts below {@code end}. */
    private record Listed(String key, long end) {}

    RemoteLogWatch(int partition, Machines machines, CommittedRecords records, Counts counts) {
        this.id = new TopicIdPartition(Settings.TOPIC_ID, partition);
        this.name = "the remote log of " + machines.settings().partition(partition);
        this.store = machines.store();
        this.records = records;
        this.counts = counts;
    }

    RemoteLog present() {
        return present;
    }

    /** The keys of the objects that an image needs for this partition. */
    Stream<String> neededBy(MetadataImage image) {
        RemoteLog log = image.remote().of(id);
        return manifests.getOrDefault(log.version(), List.of()).stream()
                .filter(each -> each.end > log.start())
                .map(Listed::key);
    }

    /** Takes the next image in which the topic exists. */
    void decided(MetadataImage image) {
        RemoteLog before = present;
        present = image.remote().of(id);
        if (present.equals(before)) {
            return;
        }
        require(
                present.start() >= before.start() && present.end() >= before.end(),
                "has moved back from " + before);
        require(
                present.start() <= records.deletableBelow(),
                "has lost retained records: only those below %d may be deleted"
                        .formatted(records.deletableBelow()));
        long stable = records.transactions().stableOffset(records.end());
        require(present.end() <= stable, "ends after the last stable offset " + stable);
        if (!present.version().equals(before.version())) {
            checkFence(before, image.topic(Settings.TOPIC).orElseThrow().partitions());
            checkManifest();
            counts.one(Counts.Kind.MANIFESTS_COMMITTED);
        }
    }

    /** The collector relies on both rules when it deletes the objects of other attempts. */
    private void checkFence(RemoteLog before, List<PartitionImage> partitions) {
        RemoteLog.Version version = present.version();
        require(
                version.sequence() == before.version().sequence() + 1,
                "has a manifest that does not follow " + before.version());
        require(
                version.leaderEpoch() == partitions.get(id.partition()).leaderEpoch(),
                "has taken a manifest from a deposed leader");
    }

    private void checkManifest() {
        String key = Keys.directory(Cluster.ID, id) + Keys.manifest(present.version());
        Manifest manifest = RemoteFormat.manifest(content(key)).orElseThrow();
        List<Listed> listed = new ArrayList<>(List.of(new Listed(key, Long.MAX_VALUE)));
        List<Extent> objects = new ArrayList<>();
        for (Extent page : manifest.pages()) {
            listed.add(new Listed(Keys.of(id, page), page.end()));
            objects.addAll(RemoteFormat.page(content(Keys.of(id, page))).orElseThrow().objects());
        }
        objects.addAll(manifest.objects());
        objects.removeIf(object -> object.end() <= manifest.start());
        require(
                objects.stream().mapToLong(Extent::bytes).sum() == present.bytes(),
                "has another size than its objects " + objects);
        objects.forEach(object -> listed.add(new Listed(Keys.of(id, object), object.end())));
        manifests.put(present.version(), listed);
        objects.removeIf(object -> object.end() <= present.start());
        checkContiguous(objects);
        objects.forEach(this::checkContent);
    }

    private void checkContiguous(List<Extent> objects) {
        long next =
                objects.isEmpty()
                        ? present.start()
                        : Math.min(present.start(), objects.getFirst().base());
        for (Extent object : objects) {
            require(object.base() == next, "lists %s after offset %d".formatted(object, next));
            next = object.end();
        }
        require(next == present.end(), "lists objects up to offset " + next);
    }

    private void checkContent(Extent object) {
        String key = Keys.of(id, object);
        ByteBuffer batches = content(key).limit((int) object.bytes());
        if (verified.add(key)) {
            require(
                    CommittedRecords.Batch.at(batches, 0).baseOffset() == object.base()
                            && CommittedRecords.Batch.lastOf(batches).endOffset() == object.end(),
                    "lists other offsets than there are in " + object);
            records.read(key, batches);
        }
    }

    private ByteBuffer content(String key) {
        ByteBuffer content = store.content(key);
        if (content == null) {
            throw new Violation(name + " refers to " + key + ", which is not in the store");
        }
        return content;
    }

    private void require(boolean valid, String otherwise) {
        if (!valid) {
            throw new Violation("%s %s: %s".formatted(name, otherwise, present));
        }
    }
}
