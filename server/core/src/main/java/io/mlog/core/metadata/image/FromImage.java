package io.mlog.core.metadata.image;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A value that takes a pass over all partitions, kept while the image stays the same. Any thread;
 * two may compute it at once.
 */
public final class FromImage<T> {
    private final Function<MetadataImage, T> compute;
    private final Update<T> update;
    private volatile @Nullable Known<T> known;

    /** Derives the value of an image from that of any other image, without changing that value. */
    public interface Update<T> {
        T apply(T value, MetadataImage from, MetadataImage to);
    }

    private record Known<T>(MetadataImage image, T value) {}

    /** Computes nothing yet; {@code compute} must depend on nothing but the image. */
    public FromImage(Function<MetadataImage, T> compute) {
        this(compute, (_, _, image) -> compute.apply(image));
    }

    /** Uses {@code compute} only for the first image. */
    public FromImage(Function<MetadataImage, T> compute, Update<T> update) {
        this.compute = compute;
        this.update = update;
    }

    /** The value for this image, which the caller must not change. */
    @SuppressWarnings("ReferenceEquality") // To compare images costs as much as the pass.
    public T of(MetadataImage image) {
        Known<T> last = known;
        if (last == null || last.image != image) {
            last =
                    new Known<>(
                            image,
                            last == null
                                    ? compute.apply(image)
                                    : update.apply(last.value, last.image, image));
            known = last;
        }
        return last.value;
    }
}
