package io.mlog.tiering.backup;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The body of a backup. Credentials are never stored in plaintext: without a cluster key they are
 * left out. The credentials of cluster links are always left out, because no link is restored.
 *
 * <pre>
 * 0  4 number of users
 * 4  4 length of the encrypted part; 0 without users or without a key
 * 8  - an encrypted metadata snapshot that has only the users
 * -  - the metadata snapshot without the users
 * </pre>
 *
 * @param image with ACLs, roles and quotas, but without users
 * @param users how many users the cluster had
 */
public record BackupContents(MetadataImage image, int users, ByteBuffer encrypted) {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    static BackupContents of(MetadataImage image, BackupCipher cipher) {
        AccessImage access = image.access();
        byte[] encrypted =
                access.users().isEmpty()
                        ? new byte[0]
                        : cipher.encrypt(ImageCodec.encode(onlyUsers(image))).orElse(new byte[0]);
        return new BackupContents(
                withoutUsers(image), access.users().size(), ByteBuffer.wrap(encrypted));
    }

    private static MetadataImage onlyUsers(MetadataImage image) {
        return new MetadataImage(
                image.appliedIndex(),
                image.commandCount(),
                image.level(),
                image.clusterId(),
                Map.of(),
                Map.of(),
                Map.of(),
                1,
                0,
                Map.of(),
                AccessImage.EMPTY.withUsers(image.access().users()));
    }

    private static MetadataImage withoutUsers(MetadataImage image) {
        return new MetadataImage(
                image.appliedIndex(),
                image.commandCount(),
                image.level(),
                image.clusterId(),
                image.topicsByName(),
                image.topicNames(),
                image.brokers(),
                image.nextBrokerId(),
                image.nextProducerId(),
                image.configs(),
                image.access().withUsers(Map.of()),
                image.balance(),
                image.remote(),
                image.schemaIds(),
                image.loweredMinIsr(),
                image.missedOffsets(),
                image.defaults(),
                withoutSecrets(image.links()),
                image.kept());
    }

    /** A restore reads the links and the fences only for its warnings. */
    private static LinksImage withoutSecrets(LinksImage links) {
        Map<String, Link> byName = new HashMap<>(links.byName());
        byName.replaceAll((_, link) -> link.withSecrets(Link.Secrets.NONE));
        return new LinksImage(
                byName,
                links.topics(),
                Map.of(),
                Map.of(),
                links.fences(),
                Map.of(),
                Map.of(),
                links.firstEpoch());
    }

    /** Whether the cluster had users, but no key with which to store them. */
    public boolean lacksUsers() {
        return users > 0 && !encrypted.hasRemaining();
    }

    /**
     * The ACLs, the roles, the quotas and the stored users. Empty if the cipher has the wrong key.
     */
    public Optional<AccessImage> access(BackupCipher cipher) {
        AccessImage open = image.access();
        if (!encrypted.hasRemaining()) {
            return Optional.of(open);
        }
        byte[] bytes = new byte[encrypted.remaining()];
        encrypted.duplicate().get(bytes);
        return cipher.decrypt(bytes)
                .map(plaintext -> ImageCodec.decode(ByteBuffer.wrap(plaintext)).access().users())
                .map(open::withUsers);
    }

    ByteBuffer encode() {
        byte[] snapshot = ImageCodec.encode(image);
        return ByteBuffer.allocate(HEADER_BYTES + encrypted.remaining() + snapshot.length)
                .putInt(users)
                .putInt(encrypted.remaining())
                .put(encrypted.duplicate())
                .put(snapshot)
                .flip();
    }

    /**
     * Reads the bytes from position to limit; empty if their lengths do not fit.
     *
     * @throws io.mlog.core.metadata.image.MetadataFormatException if the snapshot is unreadable
     */
    public static Optional<BackupContents> decode(ByteBuffer bytes) {
        ByteBuffer body = bytes.slice();
        int length = body.limit() < HEADER_BYTES ? -1 : body.getInt(Integer.BYTES);
        if (length < 0 || length > body.limit() - HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer encrypted = ByteBuffer.allocate(length).put(0, body, HEADER_BYTES, length);
        return Optional.of(
                new BackupContents(
                        ImageCodec.decode(body.position(HEADER_BYTES + length)),
                        body.getInt(0),
                        encrypted));
    }
}
