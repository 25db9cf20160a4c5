package io.mlog.tiering.read;

import static io.mlog.tiering.StoredCluster.ID;
import static io.mlog.tiering.StoredCluster.NAME;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.producer.SavedProducer;
import io.mlog.model.Acl;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.scale.FuzzTarget;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.inspect.FileDump;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.remote.Claim;
import io.mlog.storage.remote.DirectoryObjectStore;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.Page;
import io.mlog.storage.remote.RemoteFormat;
import io.mlog.tiering.StoredCluster;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.backup.BackupContents;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.write.ManifestDraft;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Dumps, reads and continues a remote log of one page and one data object. An input replaces the
 * {@link Part} that its first byte selects. All checksums are computed afterwards.
 */
final class RemoteFuzzTest implements FuzzTarget {
    private static final Path ROOT = Path.of("/store");
    private static final String CLUSTER = "c";
    private static final RemoteLog.Version VERSION = new RemoteLog.Version(1, 0, 0);
    private static final int END = 3;
    private static final RemoteLog LOG =
            new RemoteLog(0, END, 0, 1, 0, 0, VERSION, RemoteLog.Oldest.NONE);
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

    private static final List<Part> PARTS = List.of(Part.values());

    enum Part {
        BATCHES,
        FOOTER,
        PAGE,
        PRODUCERS,
        MANIFEST,
        CLAIM,
        BACKUP
    }

    private interface Edit {
        byte[] apply(Part part, byte[] valid);
    }

    private final MemoryBudget memory = new MemoryBudget(16 << 20);
    private final ByteArrayOutputStream validBatches = new ByteArrayOutputStream();
    private final ProducerStates validProducers = new ProducerStates(10, 1000);

    RemoteFuzzTest() {
        for (int offset = 0; offset < END; offset++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(100, 100);
            builder.producer(offset % 2, (short) 0, offset / 2);
            builder.transactional();
            builder.appendValue(offset, new byte[3], 0, 3);
            ByteBuffer batch = builder.build();
            BatchHeader.assign(batch, 0, offset, 0);
            new ReplayedProducers(validProducers, CLOCK).replay(batch, 0);
            validBatches.writeBytes(bytes(batch));
        }
    }

    @Test
    void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the only batch is incomplete, BATCHES, 8, 01",
        "the last batch is incomplete, BATCHES, 150, 01",
        "a chunk ends before its object, FOOTER, 39, 01",
        "a chunk has a negative position, FOOTER, 40, ff",
        "an object's name has a zero byte, PAGE, 17, c080",
        "an object ends before its page, PAGE, 38, 02",
        "an object is larger than 2 GiB, PAGE, 39, 01",
        "an object has a negative size, PAGE, 39, ff",
        "the log starts after its page, MANIFEST, 68, 09"
    })
    void anObjectWithACorrectChecksumIsStillChecked(
            String fault, Part part, int position, String hex) throws IOException {
        byte[] input =
                seeds().stream()
                        .filter(seed -> seed[0] == PARTS.indexOf(part))
                        .findAny()
                        .orElseThrow();
        ByteBuffer.wrap(input).put(1 + position, HexFormat.of().parseHex(hex));
        assertThat(accepts(input)).as(fault).isFalse();
    }

    @Test
    void aBackupWithATopicTwiceIsRejected() throws IOException {
        String backup = new String(seeds().getLast(), ISO_8859_1);
        assertThat(accepts(backup.replace("t2", "t1").getBytes(ISO_8859_1))).isFalse();
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        Edit collect =
                (part, valid) -> {
                    seeds.add(FuzzTarget.input(PARTS.indexOf(part), valid));
                    return valid;
                };
        objects(collect);
        collect.apply(
                Part.CLAIM,
                body(
                        RemoteFormat.encode(
                                new Claim(
                                        "n",
                                        CLUSTER,
                                        1,
                                        2,
                                        List.of(new Claim.Log(ID, 1, 0, 0, false))))));
        StoredCluster cluster = new StoredCluster(CLUSTER);
        for (int id = 1; id <= 2; id++) {
            cluster.apply(
                    new MetadataCommand.CreateTopic(
                            "t" + id,
                            new TopicId(1, id),
                            1,
                            1,
                            List.of(),
                            Map.of("remote.storage.enable", "true")));
        }
        Acl acl = new Acl(ResourceType.TOPIC, "t", true, "User:till", "*", Operation.READ, true);
        var quota =
                new AccessEdit.SetQuota(
                        new QuotaEntity(Optional.of("till"), Optional.empty()),
                        QuotaKey.PRODUCER_BYTE_RATE,
                        1024);
        cluster.apply(
                new MetadataCommand.ChangeAccess(
                        List.of(new AccessEdit.AddAcl(acl), quota), false));
        cluster.apply(
                new MetadataCommand.CommitRemote(
                        List.of(new MetadataCommand.RemoteChange.Uploaded(ID, LOG))));
        cluster.apply(new MetadataCommand.RaiseSchemaIds(new SchemaIds(0, Map.of(".", 7))));
        Backup backup = Backup.write(cluster.store, cluster.image(), 0, BackupCipher.NONE);
        try (var in = Channels.newInputStream(cluster.store.get(backup.key(), 0, -1))) {
            collect.apply(Part.BACKUP, body(ByteBuffer.wrap(in.readAllBytes())));
        }
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Part chosen = PARTS.get(Math.floorMod(input[0], PARTS.size()));
        byte[] rest = FuzzTarget.rest(input);
        return switch (chosen) {
            case CLAIM -> RemoteFormat.claim(checked(FileKind.REMOTE_CLAIM, rest)).isPresent();
            case BACKUP -> acceptsBackup(rest);
            default -> acceptsLog(objects((part, valid) -> part == chosen ? rest : valid));
        };
    }

    private static boolean acceptsBackup(byte[] body) {
        int fieldsAt = 20; // After the headers of the backup and its snapshot.
        if (body.length >= fieldsAt) {
            ByteBuffer.wrap(body)
                    .putInt(
                            fieldsAt - Integer.BYTES,
                            FuzzTarget.crc32c(body, fieldsAt, body.length));
        }
        try {
            return BackupContents.decode(ByteBuffer.wrap(body)).isPresent();
        } catch (MetadataFormatException rejected) {
            return false;
        }
    }

    private boolean acceptsLog(Map<String, ByteBuffer> contents) throws IOException {
        MemoryFileStore files = new MemoryFileStore(() -> 0);
        files.createDirectories(ROOT);
        var objects =
                new RemoteObjects(
                        () -> new DirectoryObjectStore(files, ROOT),
                        CLUSTER,
                        new TransferBuffers(() -> ByteBuffer.allocate(100)));
        for (var object : contents.entrySet()) {
            objects.put(ID, object.getKey(), ObjectStore.Content.of(object.getValue()));
            try {
                new FileDump(files, true, _ -> List.of(), _ -> {})
                        .run(ROOT.resolve(Keys.directory(CLUSTER, ID) + object.getKey()));
            } catch (DamagedFileException rejected) {
                // The broker must reject the object too.
            }
        }
        try (StoreFile cache = files.open(ROOT.resolve("chunk"), FileStore.Open.CREATE)) {
            read(objects, cache);
            return true;
        } catch (IOException | MlogException rejected) {
            return false;
        }
    }

    private void read(RemoteObjects objects, StoreFile cache) throws IOException {
        Manifest manifest = objects.manifest(ID, VERSION);
        try {
            SavedProducer.read(manifest.producers());
        } catch (IllegalArgumentException documented) {
            throw new IOException(documented);
        }
        var draft =
                new ManifestDraft(
                        objects, ID, new RemoteLog.Version(2, 0, 0), manifest, 1000, CLOCK);
        draft.startAt(END);
        draft.write();
        RemoteIndex index = new RemoteIndex(objects, () -> 1 << 20);
        index.maxTimestamp(ID, LOG, 1);
        Extent object = index.objectOf(ID, LOG, 1);
        Footer.Chunk chunk = index.findChunk(ID, LOG, 1, Long.MIN_VALUE).orElseThrow();
        ChunkFile file = new ChunkFile(chunk, cache);
        objects.download(ID, object, chunk, file);
        file.after(file.last(1, Long.MAX_VALUE));
        new WholeLog(objects, index, memory, ID).download(LOG, RemoteFuzzTest::walk);
    }

    /** A restore follows the lengths of the batches in the same way. */
    private static void walk(ByteBuffer batches) {
        for (int at = 0; at != batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            if (BatchHeader.sizeBytes(batches, at) < BatchHeader.SIZE) {
                throw new AssertionError("no batch at byte " + at);
            }
        }
    }

    /** The objects of the log by their names. */
    private Map<String, ByteBuffer> objects(Edit edit) {
        byte[] batches = edit.apply(Part.BATCHES, validBatches.toByteArray());
        FuzzTarget.repairBatches(batches);
        var chunk =
                new Footer.Chunk(
                        0,
                        END,
                        0,
                        batches.length,
                        END,
                        FuzzTarget.crc32c(batches, 0, batches.length));
        var aborted = List.of(new AbortedTransaction(1, 1, END));
        ByteBuffer footer =
                RemoteFormat.encode(new Footer("0.data", NAME, List.of(chunk), aborted));
        footer = checked(FileKind.REMOTE_FOOTER, edit.apply(Part.FOOTER, body(footer)));
        var object =
                new Extent(CLUSTER, "0.data", 0, END, batches.length, footer.limit(), END, 0, 0);
        ByteBuffer page = RemoteFormat.encode(new Page("0.page", List.of(object)));
        ByteBuffer producers =
                ByteBuffer.wrap(edit.apply(Part.PRODUCERS, validProducers.snapshot()));
        int crcAt = producers.limit() - Integer.BYTES;
        if (crcAt >= 0) {
            producers.putInt(crcAt, FuzzTarget.crc32c(producers.array(), 0, crcAt));
        }
        var pages = List.of(new Extent(CLUSTER, "0.page", 0, END, batches.length, 0, END, 0, 0));
        String name = Keys.manifest(VERSION);
        ByteBuffer manifest =
                RemoteFormat.encode(
                        new Manifest(
                                name,
                                NAME,
                                0,
                                END,
                                0,
                                batches.length,
                                pages,
                                List.of(),
                                producers,
                                aborted));
        return Map.of(
                "0.data",
                ByteBuffer.allocate(batches.length + footer.limit())
                        .put(batches)
                        .put(footer)
                        .flip(),
                "0.page",
                checked(FileKind.REMOTE_PAGE, edit.apply(Part.PAGE, body(page))),
                name,
                checked(FileKind.REMOTE_MANIFEST, edit.apply(Part.MANIFEST, body(manifest))));
    }

    private static ByteBuffer checked(FileKind kind, byte[] body) {
        return CheckedFile.encode(kind, ByteBuffer.wrap(body));
    }

    private static byte[] body(ByteBuffer checked) {
        return bytes(checked.position(CheckedFile.HEADER_BYTES));
    }

    private static byte[] bytes(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer).array();
    }
}
