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
}
