package io.mlog.config;

import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A small file that a setting names: a certificate, a key, a password. */
public record SettingFile(String setting, Path path) {
    private static final int MAX_BYTES = 1 << 20;

    /**
     * Its text as it is now, without a byte order mark and the last line ends. Blocks.
     *
     * @throws ConfigRefusedException when it cannot be read or is not UTF-8
     */
    public String read() {
        try {
            return UnicodeText.decode(bytes()).replaceFirst("[\\r\\n]+\\z", "");
        } catch (CharacterCodingException e) {
            throw refused("is not UTF-8 text: save it as UTF-8");
        }
    }

    /**
     * Its present content. Blocks.
     *
     * @throws ConfigRefusedException when it cannot be read
     */
    public byte[] bytes() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw refused("has more than " + MAX_BYTES + " bytes");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw refused("does not exist");
        } catch (AccessDeniedException e) {
            throw refused("is not readable by the user that runs this broker");
        } catch (IOException e) {
            throw refused("cannot be read: " + e.getMessage());
        }
    }

    /** A refusal that names setting and file before {@code what}. */
    public ConfigRefusedException refused(String what) {
        return new ConfigRefusedException("%s: the file %s %s".formatted(setting, path, what));
    }
}
