package io.mlog.storage.remote;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Manifests, pages, footers and claims as bytes. Each is a {@link CheckedFile} whose body has the
 * fields of its record in their order, big-endian. A text is a length (2) and UTF-8, a list is a
 * count (4) and its elements, and a partition is its topic's name and its number (4). An extent
 * with a lender begins with an empty text and that topic ID (16).
 */
public final class RemoteFormat {
    private RemoteFormat() {}

    private interface Writer<T> {
        void write(T value, DataOutputStream out) throws IOException;
    }

    private interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    public static ByteBuffer encode(Manifest manifest) {
        return encode(
                FileKind.REMOTE_MANIFEST,
                manifest,
                (it, out) -> {
                    out.writeUTF(it.name());
                    put(it.partition(), out);
                    out.writeLong(it.start());
                    out.writeLong(it.end());
                    out.writeInt(it.lastEpoch());
                    out.writeLong(it.bytes());
                    putList(it.pages(), out, RemoteFormat::put);
                    putList(it.objects(), out, RemoteFormat::put);
                    byte[] producers = new byte[it.producers().remaining()];
                    it.producers().duplicate().get(producers);
                    out.writeInt(producers.length);
                    out.write(producers);
                    putList(it.aborting(), out, RemoteFormat::put);
                });
    }

    /** Empty if the bytes are not an intact manifest. */
    public static Optional<Manifest> manifest(ByteBuffer bytes) {
        return decode(
                FileKind.REMOTE_MANIFEST,
                bytes,
                in ->
                        new Manifest(
                                in.readUTF(),
                                partition(in),
                                in.readLong(),
                                in.readLong(),
                                in.readInt(),
                                in.readLong(),
                                list(in, RemoteFormat::extent),
                                list(in, RemoteFormat::extent),
                                ByteBuffer.wrap(in.readNBytes(in.readInt())),
                                list(in, RemoteFormat::aborted)));
    }

    public static ByteBuffer encode(Page page) {
        return encode(
                FileKind.REMOTE_PAGE,
                page,
                (it, out) -> {
                    out.writeUTF(it.name());
                    putList(it.objects(), out, RemoteFormat::put);
                });
    }

    /** Empty if the bytes are not an intact page. */
    public static Optional<Page> page(ByteBuffer bytes) {
        return decode(
                FileKind.REMOTE_PAGE,
                bytes,
                in -> new Page(in.readUTF(), list(in, RemoteFormat::extent)));
    }

    public static ByteBuffer encode(Footer footer) {
        return encode(
                FileKind.REMOTE_FOOTER,
                footer,
                (it, out) -> {
                    out.writeUTF(it.name());
                    put(it.partition(), out);
                    putList(it.chunks(), out, RemoteFormat::put);
                    putList(it.aborted(), out, RemoteFormat::put);
                });
    }

    /** Empty if the bytes are not an intact footer. */
    public static Optional<Footer> footer(ByteBuffer bytes) {
        return decode(
                FileKind.REMOTE_FOOTER,
                bytes,
                in ->
                        new Footer(
                                in.readUTF(),
                                partition(in),
                                list(in, RemoteFormat::chunk),
                                list(in, RemoteFormat::aborted)));
    }

    /** The intact footer that ends at the limit of {@code tail}, if there is one. */
    public static Optional<Footer> footerAtEnd(ByteBuffer tail) {
        for (int at = tail.limit() - CheckedFile.HEADER_BYTES; at >= tail.position(); at--) {
            if (tail.getInt(at) == CheckedFile.MAGIC) {
                Optional<Footer> footer = footer(tail.slice(at, tail.limit() - at));
                if (footer.isPresent()) {
                    return footer;
                }
            }
        }
        return Optional.empty();
    }

    public static ByteBuffer encode(Claim claim) {
        return encode(
                FileKind.REMOTE_CLAIM,
                claim,
                (it, out) -> {
                    out.writeUTF(it.name());
                    out.writeUTF(it.source());
                    out.writeLong(it.backupIndex());
                    out.writeLong(it.bytes());
                    putList(it.logs(), out, RemoteFormat::put);
                });
    }

    /** Empty if the bytes are not an intact claim. */
    public static Optional<Claim> claim(ByteBuffer bytes) {
        return decode(
                FileKind.REMOTE_CLAIM,
                bytes,
                in ->
                        new Claim(
                                in.readUTF(),
                                in.readUTF(),
                                in.readLong(),
                                in.readLong(),
                                list(in, RemoteFormat::claimed)));
    }

    private static void put(Claim.Log log, DataOutputStream out) throws IOException {
        out.writeLong(log.partition().topicId().mostSignificantBits());
        out.writeLong(log.partition().topicId().leastSignificantBits());
        out.writeInt(log.partition().partition());
        out.writeInt(log.sequence());
        out.writeInt(log.leaderEpoch());
        out.writeLong(log.nonce());
        out.writeBoolean(log.leftOut());
    }

    private static Claim.Log claimed(DataInputStream in) throws IOException {
        return new Claim.Log(
                new TopicIdPartition(new TopicId(in.readLong(), in.readLong()), in.readInt()),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readBoolean());
    }

    private static void put(TopicPartition partition, DataOutputStream out) throws IOException {
        out.writeUTF(partition.topic());
        out.writeInt(partition.partition());
    }

    private static TopicPartition partition(DataInputStream in) throws IOException {
        return new TopicPartition(in.readUTF(), in.readInt());
    }

    private static void put(Extent extent, DataOutputStream out) throws IOException {
        TopicId lender = extent.lender();
        if (lender != null) {
            out.writeUTF("");
            out.writeLong(lender.mostSignificantBits());
            out.writeLong(lender.leastSignificantBits());
        }
        out.writeUTF(extent.owner());
        out.writeUTF(extent.name());
        out.writeLong(extent.base());
        out.writeLong(extent.end());
        out.writeLong(extent.bytes());
        out.writeInt(extent.footerBytes());
        out.writeLong(extent.maxTimestampMs());
        out.writeLong(extent.firstUploadMs());
        out.writeLong(extent.uploadedMs());
    }

    private static Extent extent(DataInputStream in) throws IOException {
        String first = in.readUTF();
        TopicId lender = first.isEmpty() ? new TopicId(in.readLong(), in.readLong()) : null;
        return new Extent(
                (lender == null ? first : in.readUTF()).intern(),
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                lender);
    }

    private static void put(Footer.Chunk chunk, DataOutputStream out) throws IOException {
        out.writeLong(chunk.base());
        out.writeLong(chunk.end());
        out.writeInt(chunk.position());
        out.writeInt(chunk.bytes());
        out.writeLong(chunk.maxTimestampMs());
        out.writeInt(chunk.crc());
    }

    private static Footer.Chunk chunk(DataInputStream in) throws IOException {
        return new Footer.Chunk(
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readInt());
    }

    private static void put(AbortedTransaction aborted, DataOutputStream out) throws IOException {
        out.writeLong(aborted.producerId());
        out.writeLong(aborted.firstOffset());
        out.writeLong(aborted.markerOffset());
    }

    private static AbortedTransaction aborted(DataInputStream in) throws IOException {
        return new AbortedTransaction(in.readLong(), in.readLong(), in.readLong());
    }

    private static <T> void putList(List<T> list, DataOutputStream out, Writer<T> element)
            throws IOException {
        out.writeInt(list.size());
        for (T each : list) {
            element.write(each, out);
        }
    }

    private static <T> List<T> list(DataInputStream in, Reader<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            list.add(element.read(in));
        }
        return list;
    }

    private static <T> ByteBuffer encode(FileKind kind, T value, Writer<T> writer) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try {
            writer.write(value, new DataOutputStream(body));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return CheckedFile.encode(kind, ByteBuffer.wrap(body.toByteArray()));
    }

    private static <T> Optional<T> decode(FileKind kind, ByteBuffer bytes, Reader<T> reader) {
        return CheckedFile.decode(kind, bytes)
                .flatMap(body -> {
                    byte[] copy = new byte[body.remaining()];
                    body.get(copy);
                    try {
                        return Optional.of(
                                reader.read(new DataInputStream(new ByteArrayInputStream(copy))));
                    } catch (IOException | IllegalArgumentException malformed) {
                        return Optional.empty();
                    }
                });
    }
}
