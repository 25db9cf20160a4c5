package io.mlog.links.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.cluster.raft.files.PrivateFiles;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the secrets of links for the metadata log. Thread-safe; the monitor guards the key file.
 *
 * <p>The first cluster key encrypts. A broker without a cluster key uses a random key in {@value
 * #FILE}, which is never uploaded. All of these keys are accepted for decryption.
 *
 * <pre>
 * size field
 *    1 version, 1
 *   32 random salt
 *    - the secrets in Java's properties format, encrypted with AES-256-GCM
 * </pre>
 *
 * <p>The AES key is the HMAC-SHA256 of a label, the version and the salt, so it is used only once.
 * The cipher of backups is not reused, because it requires Java 25 and {@code mlog-test} lacks it.
 */
public final class LinkKeys {
    /** Relative to the data directory. */
    public static final String FILE = "secrets/link.key";

    private static final byte VERSION = 1;
    private static final int KEY_BYTES = 32;
    private static final int HEADER_BYTES = 1 + 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final List<byte[]> clusterKeys;
    private final FileStore files;
    private final Path file;

    LinkKeys(List<String> clusterKeys, FileStore files, Path dataDirectory) {
        this.clusterKeys = clusterKeys.stream().map(key -> key.getBytes(UTF_8)).toList();
        this.files = files;
        this.file = dataDirectory.resolve(FILE);
    }

    public boolean hasClusterKey() {
        return !clusterKeys.isEmpty();
    }

    /** Returns base 64, which is empty if there are no secrets. May create the key file. */
    public String encrypt(Map<String, String> secrets) {
        if (secrets.isEmpty()) {
            return "";
        }
        byte[] header = random(HEADER_BYTES);
        header[0] = VERSION;
        Properties properties = new Properties();
        properties.putAll(secrets);
        try {
            ByteArrayOutputStream plaintext = new ByteArrayOutputStream();
            properties.store(plaintext, null);
            byte[] key = hasClusterKey() ? clusterKeys.getFirst() : ensureFileKey();
            byte[] body = cipher(Cipher.ENCRYPT_MODE, key, header).doFinal(plaintext.toByteArray());
            return Base64.getEncoder()
                    .encodeToString(
                            ByteBuffer.allocate(HEADER_BYTES + body.length)
                                    .put(header)
                                    .put(body)
                                    .array());
        } catch (IOException e) {
            throw fileFailure(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support AES-GCM", e);
        }
    }

    /** Empty if none of this broker's keys has encrypted the value. */
    public Optional<Map<String, String>> decrypt(String encrypted) {
        if (encrypted.isEmpty()) {
            return Optional.of(Map.of());
        }
        return clusterKeys.stream()
                .flatMap(key -> decrypt(encrypted, key).stream())
                .findFirst()
                .or(() -> fileKey().flatMap(key -> decrypt(encrypted, key)));
    }

    /** Whether the value should be encrypted again, so that its key can be retired. */
    public boolean usesEarlierKey(String encrypted) {
        return !encrypted.isEmpty()
                && hasClusterKey()
                && decrypt(encrypted, clusterKeys.getFirst()).isEmpty();
    }

    private static Optional<Map<String, String>> decrypt(String encrypted, byte[] key) {
        byte[] bytes = Base64.getDecoder().decode(encrypted);
        if (bytes.length < HEADER_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try {
            properties.load(
                    new ByteArrayInputStream(
                            cipher(Cipher.DECRYPT_MODE, key, bytes)
                                    .doFinal(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES)));
        } catch (GeneralSecurityException | IOException otherKey) {
            return Optional.empty();
        }
        Map<String, String> secrets = new HashMap<>();
        properties.forEach((name, value) -> secrets.put((String) name, (String) value));
        return Optional.of(secrets);
    }

    private static Cipher cipher(int mode, byte[] key, byte[] header)
            throws GeneralSecurityException {
        Mac derivation = Mac.getInstance("HmacSHA256");
        derivation.init(new SecretKeySpec(key, "HmacSHA256"));
        derivation.update("mlog link secrets".getBytes(UTF_8));
        derivation.update(header, 0, HEADER_BYTES);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derivation.doFinal(), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
        return cipher;
    }

    /** A file that a crash has left incomplete has encrypted nothing, and counts as missing. */
    private synchronized Optional<byte[]> fileKey() {
        try {
            ByteBuffer content =
                    files.exists(file) ? files.readFirst(file, KEY_BYTES) : ByteBuffer.allocate(0);
            byte[] key = new byte[content.remaining()];
            content.get(key);
            return key.length < KEY_BYTES || Arrays.equals(key, new byte[KEY_BYTES])
                    ? Optional.empty()
                    : Optional.of(key);
        } catch (IOException e) {
            throw fileFailure(e);
        }
    }

    private synchronized byte[] ensureFileKey() throws IOException {
        Optional<byte[]> present = fileKey();
        byte[] key = present.orElseGet(() -> random(KEY_BYTES));
        Path directory = Objects.requireNonNull(file.getParent());
        files.createDirectoriesDurably(directory);
        try (PrivateFiles permissions = new PrivateFiles(directory)) {
            permissions.restrict();
            try (StoreFile opened =
                    files.open(
                            file,
                            files.exists(file) ? FileStore.Open.WRITE : FileStore.Open.CREATE)) {
                if (present.isEmpty()) {
                    opened.write(ByteBuffer.wrap(key), 0);
                }
                opened.force();
            }
        }
        files.syncDirectory(directory);
        return key;
    }

    private MlogException fileFailure(IOException cause) {
        return new MlogException(
                ErrorCode.STORAGE_ERROR, "cannot use the key file " + file + ": " + cause);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
