package io.mlog.broker.disk;

import io.mlog.broker.replica.Replication;
import io.mlog.broker.topics.IsrProposalSender;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.replication.DiskComparison;
import io.mlog.core.replication.DiskPace;
import io.mlog.core.replication.DiskPace.Speed;
import io.mlog.core.replication.DiskTrust;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.SlowDisks;
import io.mlog.features.FeatureContext;
import io.mlog.features.FencingRecordService;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.model.FindingCause;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.IsrProposals;
import io.mlog.partitions.Partition;
import io.mlog.partitions.flush.RunningWrites;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.runtime.ScheduledTimer;
import io.mlog.storage.DataDirectory;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents that a bad disk of this broker delays other brokers: while the disk takes no writes,
 * they take over its leaderships where they can, and commit without this broker where enough
 * replicas are left. The same applies to a disk that stays slow while theirs are healthy. The
 * broker returns automatically when the disk recovers.
 *
 * <p>Checks the disk every half second, on its own thread. That thread neither takes a partition's
 * lock nor touches the disk, since it might then have to wait for the disk too.
 */
public final class DiskHealth implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);
    private static final long LOOK_MS = 500;

    private final DataDirectory directory;
    private final RunningWrites writes;
    private final HostedPartitions hosted;
    private final Replication replication;
    private final FencingRecordService records;
    private final MetadataLog log;
    private final ScheduledTimer timer;
    private final IsrProposals proposals;
    private final DiskTrust trust;
    private final int self;
    private final DiskPace pace;
    private final DiskComparison comparison;
    private final SlowDiskReports reports;
    private final ControllerHandover handover;
    private volatile Verdict verdict = Verdict.SOUND;
    private volatile Speed speed = Speed.UNCERTAIN;
    private volatile SlowDisks disks = SlowDisks.NONE;

    /** Starts to check the disk. */
    public DiskHealth(FeatureContext broker, Replication replication) {
        this.directory = broker.directory();
        this.writes = broker.flushes().writes();
        this.hosted = broker.hosted();
        this.replication = replication;
        this.records = broker.records();
        this.log = broker.log();
        this.timer = broker.workers().timer("mlog-disk-health");
        this.proposals = new IsrProposalSender(broker.self(), log, timer);
        this.trust = new DiskTrust(timer.nowMs());
        this.self = broker.self().brokerId();
        this.pace = new DiskPace(timer.nowMs());
        this.comparison = new DiskComparison(self);
        this.reports = new SlowDiskReports(broker, comparison, timer);
        this.handover = new ControllerHandover(self, log, broker.quorum());
        timer.every(LOOK_MS, this::look);
    }

    /** The state of the disk. Any thread. */
    public Verdict verdict() {
        return verdict;
    }

    /** See {@link io.mlog.services.cluster.BrokerService#slowDiskReported}. Any thread. */
    public CompletableFuture<Boolean> slowDiskReported(int sender, boolean avoid) {
        CompletableFuture<Boolean> healthy = new CompletableFuture<>();
        timer.after(
                0,
                () -> {
                    if (avoid && sender != self && log.image().brokers().containsKey(sender)) {
                        comparison.avoid(sender, timer.nowMs());
                        // The sender may resign as soon as it has the response.
                        if (!disks.avoided().contains(sender)) {
                            avoidSlowDisks();
                        }
                    }
                    healthy.complete(speed == Speed.HEALTHY && !directory.diskSpace().full());
                });
        return healthy;
    }

    @Override
    public void report(FindingReport report) {
        boolean avoided = disks.avoided().contains(self);
        if (avoided || speed == Speed.SLOW) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.DISK_SLOW,
                    "The disk of %s is slow: its writes have kept taking more than a second. %s Check the device, for example with iostat -x 1."
                            .formatted(
                                    directory.root().toAbsolutePath(),
                                    avoided
                                            ? "Until the disk has stayed healthy, the broker gives up its leaderships and leaves the ISRs, wherever enough healthy replicas are in sync."
                                            : "The broker keeps its leaderships, because no other broker is known to have a healthy disk."));
        }
    }

    private void look() {
        Verdict now = trust.look(writes.oldest(), directory.diskSpace().full(), timer.nowMs());
        boolean news = now != verdict;
        verdict = now;
        if (news || now != Verdict.SOUND) {
            hosted.all().forEach(partition -> partition.disk(now, proposals));
        }
        if (news) {
            changed(now);
        } else if (now == Verdict.STALLED && !records.isFenced(Cause.DISK)) {
            // Other brokers lead by now: clients that wait here are to go there.
            records.fence(Cause.DISK, this::mayBeLedElsewhere, waitsForNothing());
        }
        speed = pace.look(writes.oldest(), writes.newest(), timer.nowMs());
        comparison.measured(speed);
        reports.sendIfDue();
        avoidSlowDisks();
        handover.step(now, disks, timer.nowMs());
    }

    private void avoidSlowDisks() {
        SlowDisks before = disks;
        SlowDisks now = comparison.disks(timer.nowMs());
        disks = now;
        if (!now.avoided().isEmpty() || !before.avoided().isEmpty()) {
            hosted.all().forEach(partition -> partition.slowDisks(now, proposals));
        }
        if (now.avoided().contains(self) && !before.avoided().contains(self)) {
            LOG.warn(
                    "the disk of {} has been slow for {} ms: leadership moves to brokers with healthy disks where enough replicas are in sync",
                    directory.root(),
                    DiskPace.OBSERVE_MS);
        } else if (before.avoided().contains(self) && !now.avoided().contains(self)) {
            LOG.info(
                    "the disk of {} is no longer slow: this broker is returning to service",
                    directory.root());
        }
    }

    private void changed(Verdict now) {
        tell(now);
        if (now != Verdict.SOUND) {
            replication.askAnew();
        }
        if (now != Verdict.STALLED) {
            records.unfence(Cause.DISK);
        }
    }

    private boolean mayBeLedElsewhere(TopicPartition name) {
        Partition partition = hosted.find(name);
        return partition == null || partition.mayBeLedElsewhere();
    }

    private static String waitsForNothing() {
        return "a disk write on this broker has been stalled for more than %d ms, so the leader may have changed: refresh the metadata from another broker"
                .formatted(DiskTrust.PATIENCE_MS);
    }

    private void tell(Verdict now) {
        switch (now) {
            case SOUND ->
                    LOG.info(
                            "the disk of {} accepts writes again: this broker is returning to service",
                            directory.root());
            case FULL ->
                    LOG.warn(
                            "the disk of {} has been full for {} ms: leadership moves to other brokers where enough replicas are in sync",
                            directory.root(),
                            DiskTrust.PATIENCE_MS);
            case STALLED ->
                    LOG.error(
                            "a write to the disk of {} has been stalled for {} ms: leadership moves to other brokers where possible",
                            directory.root(),
                            DiskTrust.PATIENCE_MS);
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
