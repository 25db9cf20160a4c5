package io.mlog.tiering.write;

import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Finds the data objects of one partition in listings of the store. Their names usually ascend with
 * their offsets, so one request covers hundreds of objects. One step of one thread; blocks.
 */
final class Listing {
    private final RemoteObjects objects;
    private final TopicIdPartition partition;
    private String directory = "";
    private String after = "";
    private List<String> names = List.of();
    private int requests;

    Listing(RemoteObjects objects, TopicIdPartition partition) {
        this.objects = objects;
        this.partition = partition;
    }

    /** A listing may be out of date, so false is no evidence of a loss. */
    boolean contains(Extent object) throws IOException {
        String wanted = Keys.directory(object.owner(), object.home(partition));
        String name = object.name();
        if (!wanted.equals(directory)
                || name.compareTo(after) <= 0
                || (!names.isEmpty() && name.compareTo(names.getLast()) > 0)) {
            directory = wanted;
            after = name.substring(0, Math.max(0, name.length() - 1));
            names = objects.store().list(directory, after);
            requests++;
        }
        return Collections.binarySearch(names, name) >= 0;
    }

    int requests() {
        return requests;
    }
}
