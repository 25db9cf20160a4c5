package io.mlog.tiering;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.remote.RestoreService;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.remote.DirectoryObjectStore;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.restore.RestoreContext;
import io.mlog.tiering.restore.Restorer;
import io.mlog.tiering.write.ManifestDraft;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The metadata of a cluster with one broker, and an in-memory store that other clusters share. */
public final class StoredCluster implements MetadataLog {
    public static final TopicPartition NAME = new TopicPartition("orders", 0);
    public static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), 0);
    public static final int EPOCH = 4;

    public final ManualTimer timer = new ManualTimer();
    public final ObjectStore store;
    public final RemoteObjects objects;
    private MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private RemoteLog lastPointer = RemoteLog.NONE;

    public StoredCluster(String id) throws IOException {
        this(id, emptyStore());
    }

    private static ObjectStore emptyStore() throws IOException {
        MemoryFileStore files = new MemoryFileStore(() -> 0);
        files.createDirectories(Path.of("/store"));
        return new DirectoryObjectStore(files, Path.of("/store"));
    }

    public StoredCluster(String id, ObjectStore store) {
        this(id, store, MetadataLevel.NEWEST);
    }

    public StoredCluster(String id, ObjectStore store, int level) {
        timer.pass(1_800_000_000_000L);
        this.store = store;
        objects = objectsOf(id);
        HostPort address = new HostPort("127.0.0.1", 1);
        apply(new MetadataCommand.CreateCluster(id, level));
        apply(
                new MetadataCommand.RegisterBroker(
                        "node-1",
                        "directory",
                        1,
                        null,
                        address,
                        address,
                        null,
                        MetadataLevel.told("0", "")));
        apply(new MetadataCommand.UnfenceBroker(1, 1, List.of()));
    }

    private RemoteObjects objectsOf(String cluster) {
        return new RemoteObjects(
                () -> store, cluster, new TransferBuffers(() -> ByteBuffer.allocate(1000)));
    }

    /** Writes, as the cluster {@code owner}, a manifest with one more object of one record. */
    public Manifest append(String owner, Manifest before, int sequence) throws IOException {
        RemoteObjects ofOwner = objectsOf(owner);
        RemoteLog.Version version = new RemoteLog.Version(sequence, EPOCH, 0);
        ManifestDraft draft = new ManifestDraft(ofOwner, ID, version, before, 1000, timer);
        RecordBatchBuilder builder = new RecordBatchBuilder(100, 100);
        builder.appendValue(timer.millis(), new byte[1], 0, 1);
        ByteBuffer batch = builder.build();
        BatchHeader.assign(batch, 0, before.end(), EPOCH);
        DataObject object = draft.newObject();
        object.add(ObjectStore.Content.of(batch), List.of());
        draft.add(object, timer.millis());
        lastPointer = draft.write();
        return ofOwner.manifest(ID, version);
    }

    /** The pointer to the manifest of the last {@link #append}. */
    public RemoteLog lastPointer() {
        return lastPointer;
    }

    /** Stores an object with meaningless contents. */
    public void put(String key) throws IOException {
        store.put(key, ObjectStore.Content.of(ByteBuffer.allocate(1)));
    }

    /** All keys below a directory. */
    public List<String> keys(String directory) throws IOException {
        List<String> keys = new ArrayList<>();
        store.forEach(
                directory,
                name ->
                        keys.addAll(
                                name.endsWith("/")
                                        ? keys(directory + name)
                                        : List.of(directory + name)));
        return keys;
    }

    public CommandResult apply(MetadataCommand command) {
        CommandResult result = machine.apply(appliedIndex() + 1, command);
        if (result instanceof CommandResult.Refused refused) {
            throw refused.toException();
        }
        return result;
    }

    /** Deletes the topic, and ends the period in which it can be undeleted. */
    public void deleteAndExpire() {
        apply(new MetadataCommand.DeleteTopic(NAME.topic(), ID.topicId()));
        if (image().kept().topic(ID.topicId()).isPresent()) {
            apply(expiryOf(ID.topicId()));
        }
    }

    static MetadataCommand expiryOf(TopicId kept) {
        return new MetadataCommand.ChangeKept(
                new KeptStep.Discard(List.of(kept), false, Long.MAX_VALUE));
    }

    /** Restores from the URL "store", on the caller's thread. */
    public Restorer restorer(long deleteDelayMs) {
        return new Restorer(
                new RestoreContext(
                        "store",
                        new TieringSettings(true, 100, 1 << 20, deleteDelayMs, 1000, "_schemas"),
                        objects,
                        this,
                        BackupCipher.NONE,
                        new RestoreContext.Leaders() {
                            @Override
                            public RestoreService.Served served() {
                                return new RestoreService.Served(0, List.of());
                            }

                            @Override
                            public boolean isUnused(TopicImage topic) {
                                return false;
                            }
                        },
                        () -> {
                            throw new IllegalStateException("there is no schema registry");
                        },
                        new MemoryBudget(MemoryBudget.forHeap(256L << 20)),
                        Runnable::run,
                        timer,
                        new SplittableRandom(1)));
    }

    /** As when an operator restores an old copy of the data directory. */
    public void goBackTo(MetadataImage image) {
        machine = new MetadataMachine(image);
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return CompletableFuture.completedFuture(appliedIndex());
    }

    @Override
    public MetadataImage image() {
        return machine.image();
    }

    @Override
    public Leadership leadership() {
        return new Leadership(Optional.of("node-1"), 1, List.of("node-1"));
    }

    @Override
    public void close() {}
}
