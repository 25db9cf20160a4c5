package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.file.Path;

/** Part of this node's metadata is damaged or missing, and no other file here has it. */
public final class DamagedMetadataException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String finding;

    /**
     * @param file the file, or the directory in which a file is missing
     * @param finding text after the file's name: what is wrong with it
     * @param wayOut what an operator can do without losing data
     */
    DamagedMetadataException(Path file, String finding, String wayOut) {
        super("%s %s; nothing was changed: %s".formatted(file, finding, wayOut));
        this.finding = file + " " + finding;
    }

    /** The file and what is wrong with it, without the advice. */
    String finding() {
        return finding;
    }
}
