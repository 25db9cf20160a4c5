package io.mlog.storage.remote;

import java.util.List;

/**
 * Older objects of a partition, which its manifest no longer lists directly.
 *
 * @param name of this object
 */
public record Page(String name, List<Extent> objects) {
    public Page {
        objects = List.copyOf(objects);
    }

    /** Whether this is the page that a manifest lists as {@code listed}. */
    public boolean matches(Extent listed) {
        return name.equals(listed.name())
                && !objects.isEmpty()
                && objects.getLast().end() == listed.end()
                && Extent.ascend(objects, listed.base())
                && objects.stream().allMatch(Extent::hasSizesOfDataObject);
    }
}
