package io.mlog.core.metadata.image;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A value that takes a pass over all partitions, kept while the image stays the same. Any thread;
 * two may compute it at once.
 */
public final class FromImage<T> {
    private final Function<MetadataImage, T> compute;
    private volatile @Nullable Known<T> known;

    private record Known<T>(MetadataImage image, T value) {}

    /** Computes nothing yet; {@code compute} must depend on nothing but the image. */
    public FromImage(Function<MetadataImage, T> compute) {
        this.compute = compute;
    }

    /** The value for this image, which the caller must not change. */
    @SuppressWarnings("ReferenceEquality") // To compare images costs as much as the pass.
    public T of(MetadataImage image) {
        Known<T> last = known;
        if (last == null || last.image != image) {
            last = new Known<>(image, compute.apply(image));
            known = last;
        }
        return last.value;
    }
}
