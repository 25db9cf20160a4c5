package io.mlog.storage.inspect;

import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.remote.Claim;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.Page;
import io.mlog.storage.remote.RemoteFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Prints the manifests, pages and footers of the remote store. A body that is not valid causes an
 * {@link IllegalArgumentException}. One thread.
 */
record RemoteDump(Function<ByteBuffer, List<DumpLine>> producers, Consumer<DumpLine> sink) {
    /** The ending of a data object. */
    static final String DATA = ".data";

    private static final int MOST_FOOTER_BYTES = 16 << 20;

    void manifest(ByteBuffer body) {
        Manifest manifest =
                valid(RemoteFormat.manifest(CheckedFile.encode(FileKind.REMOTE_MANIFEST, body)));
        sink.accept(
                DumpLine.of(
                        "manifest",
                        "name",
                        manifest.name(),
                        "topic",
                        manifest.partition().topic(),
                        "partition",
                        manifest.partition().partition(),
                        "startOffset",
                        manifest.start(),
                        "endOffset",
                        manifest.end(),
                        "lastEpoch",
                        manifest.lastEpoch(),
                        "sizeBytes",
                        manifest.bytes()));
        manifest.pages().forEach(page -> print("page", page));
        manifest.objects().forEach(object -> print("object", object));
        if (manifest.producers().hasRemaining()) {
            producers.apply(manifest.producers()).forEach(sink);
        }
        manifest.aborting().forEach(this::print);
    }

    void page(ByteBuffer body) {
        Page page = valid(RemoteFormat.page(CheckedFile.encode(FileKind.REMOTE_PAGE, body)));
        page.objects().forEach(object -> print("object", object));
    }

    void claim(ByteBuffer body) {
        Claim claim = valid(RemoteFormat.claim(CheckedFile.encode(FileKind.REMOTE_CLAIM, body)));
        sink.accept(
                DumpLine.of(
                        "claim",
                        "source",
                        claim.source(),
                        "backupIndex",
                        claim.backupIndex(),
                        "partitions",
                        claim.logs().size(),
                        "sizeBytes",
                        claim.bytes()));
    }

    void footer(ByteBuffer body) {
        print(valid(RemoteFormat.footer(CheckedFile.encode(FileKind.REMOTE_FOOTER, body))));
    }

    /**
     * Where the batches of a data object end. Only the manifest records that, so this follows their
     * lengths. A corrupt length gives the end of the file, and the dump of the batches reports it.
     */
    static int footerPosition(StoreFile file, int size) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(BatchHeader.LOG_OVERHEAD);
        for (long at = 0; file.read(head.clear(), at) == head.capacity(); ) {
            if (head.getInt(0) == CheckedFile.MAGIC) {
                return (int) at;
            }
            if (BatchHeader.sizeBytes(head, 0) < BatchHeader.SIZE) {
                break;
            }
            at += BatchHeader.sizeBytes(head, 0);
        }
        return size;
    }

    /** Prints the footer of a data object, and returns the number of damages. */
    long footer(Path path, StoreFile file, int position) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate((int) Math.min(MOST_FOOTER_BYTES, file.size() - position));
        file.read(bytes, position);
        Optional<Footer> footer = RemoteFormat.footer(bytes.flip());
        footer.ifPresentOrElse(
                this::print,
                () ->
                        sink.accept(
                                FileDump.damage(
                                        new Damage(
                                                path.toString(),
                                                position,
                                                -1,
                                                "an intact footer",
                                                bytes.limit() + " other bytes"))));
        return footer.isPresent() ? 0 : 1;
    }

    private void print(Footer footer) {
        sink.accept(
                DumpLine.of(
                        "footer",
                        "name",
                        footer.name(),
                        "topic",
                        footer.partition().topic(),
                        "partition",
                        footer.partition().partition()));
        for (Footer.Chunk chunk : footer.chunks()) {
            sink.accept(
                    DumpLine.of(
                            "chunk",
                            "position",
                            chunk.position(),
                            "sizeBytes",
                            chunk.bytes(),
                            "baseOffset",
                            chunk.base(),
                            "endOffset",
                            chunk.end(),
                            "maxTimestampMs",
                            chunk.maxTimestampMs()));
        }
        footer.aborted().forEach(this::print);
    }

    private void print(String type, Extent extent) {
        sink.accept(
                DumpLine.of(
                        type,
                        "cluster",
                        extent.owner(),
                        "name",
                        extent.lender() == null
                                ? extent.name()
                                : extent.name() + " of topic " + extent.lender(),
                        "baseOffset",
                        extent.base(),
                        "endOffset",
                        extent.end(),
                        "sizeBytes",
                        extent.bytes(),
                        "maxTimestampMs",
                        extent.maxTimestampMs(),
                        "uploadedMs",
                        extent.uploadedMs()));
    }

    private void print(AbortedTransaction aborted) {
        sink.accept(
                DumpLine.of(
                        "aborted",
                        "producerId",
                        aborted.producerId(),
                        "firstOffset",
                        aborted.firstOffset(),
                        "markerOffset",
                        aborted.markerOffset()));
    }

    private static <T> T valid(Optional<T> decoded) {
        return decoded.orElseThrow(() -> new IllegalArgumentException("its fields are malformed"));
    }
}
