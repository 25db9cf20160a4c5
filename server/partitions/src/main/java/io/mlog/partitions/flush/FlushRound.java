package io.mlog.partitions.flush;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The targets of one sync of the disk, and their begun flushes. */
final class FlushRound {
    private final List<FlushTarget> targets = new ArrayList<>();
    private final List<FlushShare> shares = new ArrayList<>();
    private final AtomicInteger forced = new AtomicInteger();
    private final FlushMeter meter;
    private final long write;
    private final long start = System.nanoTime();
    private volatile boolean synced;
    private boolean syncedFirst;

    private FlushRound(FlushMeter meter) {
        this.meter = meter;
        this.write = meter.begins();
    }

    /**
     * Begins the flushes of these targets.
     *
     * @param files flushes targets that cannot share a sync
     * @param again takes targets that already need the next flush
     */
    static FlushRound begin(
            List<FlushTarget> targets,
            GroupFlusher files,
            Consumer<FlushTarget> again,
            FlushMeter meter) {
        FlushRound round = new FlushRound(meter);
        for (FlushTarget target : targets) {
            target.ticket().begin();
            FlushShare share = target.share();
            if (share == null) {
                files.takeOver(target, target::flush);
            } else if (!share.needsDisk()) {
                share.end();
                if (target.ticket().end()) {
                    again.accept(target);
                }
            } else {
                round.targets.add(target);
                round.shares.add(share);
            }
        }
        return round;
    }

    int size() {
        return shares.size();
    }

    /** Forces the files of the only target. */
    void forceOnly() {
        shares.getFirst().force();
    }

    /**
     * Ends the round: all its data is on disk.
     *
     * @param files ends flushes that must wait for the disk again
     * @param again takes targets that need the next flush
     */
    void end(GroupFlusher files, Consumer<FlushTarget> again) {
        long records = 0;
        for (int i = 0; i < shares.size(); i++) {
            FlushTarget target = targets.get(i);
            FlushShare share = shares.get(i);
            if (shares.size() > 1 && share.endWaits()) {
                files.takeOver(target, share::end);
            } else {
                records += share.end();
                if (target.ticket().end()) {
                    again.accept(target);
                }
            }
        }
        meter.ends(write, start, records);
    }

    /** Passes the targets on, to be forced one by one. */
    void giveTo(GroupFlusher files) {
        for (int i = 0; i < shares.size(); i++) {
            FlushShare share = shares.get(i);
            files.takeOver(
                    targets.get(i),
                    () -> {
                        if (!synced) {
                            share.force();
                            forced.incrementAndGet();
                        }
                        return share.end();
                    });
        }
        meter.ends(write, start, 0);
    }

    /** The sync has succeeded: what was passed on and still waits need not be forced. */
    void synced() {
        syncedFirst = forced.get() < shares.size();
        synced = true;
    }

    /** Whether the sync was done before the last of the files. */
    boolean wasSyncedFirst() {
        return syncedFirst;
    }
}
