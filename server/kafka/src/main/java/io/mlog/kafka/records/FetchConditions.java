package io.mlog.kafka.records;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.kafka.api.Call;
import io.mlog.services.security.Caller;
import java.lang.ref.WeakReference;
import org.apache.kafka.common.message.FetchRequestData;

/**
 * Everything apart from a partition on which its result depends. When any of it changes, a session
 * visits all its partitions once. A silent session keeps neither old images nor a long rack name in
 * memory. Immutable.
 */
final class FetchConditions {
    private final WeakReference<MetadataImage> image;
    private final WeakReference<AccessImage> access;
    private final Caller caller;
    private final byte isolation;
    private final int rackLength;
    private final int rackHash;

    FetchConditions(MetadataImage image, FetchRequestData request, Call call) {
        this.image = new WeakReference<>(image);
        this.access = new WeakReference<>(call.checkedAccess());
        this.caller = call.caller();
        this.isolation = request.isolationLevel();
        this.rackLength = request.rackId().length();
        this.rackHash = request.rackId().hashCode();
    }

    boolean match(MetadataImage now, FetchRequestData request, Call call) {
        return image.refersTo(now)
                && access.refersTo(call.checkedAccess())
                && caller.equals(call.caller())
                && isolation == request.isolationLevel()
                && rackLength == request.rackId().length()
                && rackHash == request.rackId().hashCode();
    }
}
