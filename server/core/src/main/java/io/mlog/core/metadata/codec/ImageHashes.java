package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.MetadataCommand.CompareImage;
import io.mlog.core.metadata.image.MetadataImage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of the image after every {@link #INTERVAL}-th command, and their comparison with the
 * leader's. Remembers the latest few: a comparison with an older hash, or with one from before this
 * node's snapshot, proves nothing and passes. Owned by the apply thread.
 */
public final class ImageHashes {
    /** Commands between two hashes. */
    public static final int INTERVAL = 1000;

    private static final int KEPT = 4;

    private final Deque<CompareImage> latest = new ArrayDeque<>(KEPT + 1);
    private @Nullable CompareImage due;

    /** Hashes the image after every {@link #INTERVAL}-th command; call it after every command. */
    public void passed(MetadataImage image) {
        if (image.commandCount() % INTERVAL != 0) {
            return;
        }
        due = new CompareImage(image.commandCount(), ImageCodec.hash(image));
        latest.addLast(due);
        if (latest.size() > KEPT) {
            latest.removeFirst();
        }
    }

    /** The last hash, if it was not taken yet. */
    public Optional<CompareImage> takeDue() {
        Optional<CompareImage> taken = Optional.ofNullable(due);
        due = null;
        return taken;
    }

    /** Compares the leader's hash with this node's. */
    public void compare(CompareImage leaders) {
        for (CompareImage ours : latest) {
            if (ours.commandCount() == leaders.commandCount()
                    && ours.imageHash() != leaders.imageHash()) {
                throw new IllegalStateException(
                        "this broker's metadata differs from the controller's: after command %d the hash is %016x on this broker and %016x on the controller; remove this broker's data directory and let it rejoin the cluster"
                                .formatted(
                                        ours.commandCount(),
                                        ours.imageHash(),
                                        leaders.imageHash()));
            }
        }
    }
}
