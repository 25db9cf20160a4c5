package io.mlog.tiering.write;

import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.TieredLog;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds the objects that a shortened retention removes from a remote log to the remote log of the
 * kept entry. No record is copied: the entry's manifest borrows the objects (see {@link Loans}).
 * One use; blocks on the store.
 */
final class KeptObjects {
    private final Uploader.Context context;
    private final TieredLog source;
    private final TopicIdPartition id;
    private final RemoteLog before;
    private final RetentionPolicy former;

    KeptObjects(Uploader.Context context, TieredLog source, KeptTopic entry) {
        this.context = context;
        this.source = source;
        this.id = new TopicIdPartition(entry.id(), source.id().partition());
        this.before = entry.remote().getOrDefault(id.partition(), RemoteLog.NONE);
        this.former = ((KeptTopic.Retention) entry.cause()).former();
    }

    /**
     * Stores the entry's next manifest, without the objects that the former retention also removes.
     * The gaps of the result are the offsets whose records never reached the store.
     *
     * @param expired the removed objects in their order; at least one
     * @param from the source's remote log before their removal
     * @param liveBytes the size of what remains in the source
     */
    RemoteLog add(List<Extent> expired, RemoteLog from, long liveBytes, int leaderEpoch, long nowMs)
            throws IOException {
        RemoteObjects objects = context.objects();
        ManifestDraft draft =
                new ManifestDraft(
                        objects,
                        id,
                        new RemoteLog.Version(
                                before.version().sequence() + 1,
                                leaderEpoch,
                                context.random().nextLong()),
                        before.isEmpty()
                                ? Manifest.empty(source.name(), expired.getFirst().base())
                                : objects.manifest(id, before.version()),
                        context.producerExpirationMs(),
                        context.clock());
        TopicId recorded = draft.last().map(Extent::lender).orElse(null);
        List<OffsetGap> lost = new ArrayList<>();
        for (Extent object : expired) {
            TopicId lender = object.home(source.id()).topicId();
            if (!lender.equals(recorded)) {
                new Loans.Loan(lender, id.topicId()).store(objects.store(), objects.cluster());
                recorded = lender;
            }
            if (object.base() > draft.end()) {
                // These records left the local log before their upload.
                lost.add(new OffsetGap(draft.end(), object.base()));
                DataObject gap = draft.newObject();
                gap.addGap(draft.end(), object.base(), 0);
                draft.add(gap, context.clock().millis());
            }
            // The object's footer lists its aborted transactions.
            draft.list(object.lentBy(lender), List.of());
        }
        draft.forgetLastEpoch();
        draft.startAt(before.isEmpty() ? from.start() : before.start());
        draft.expire((oldest, start, bytes) ->
                oldest.end() <= start
                        || (former.ms() >= 0 && nowMs - oldest.ageFromMs() > former.ms())
                        || (former.bytes() >= 0
                                && bytes + liveBytes - oldest.bytes() >= former.bytes()));
        RemoteLog written = draft.write().withGaps(before.gaps());
        for (OffsetGap gap : lost) {
            written = written.skipping(gap);
        }
        return written;
    }
}
