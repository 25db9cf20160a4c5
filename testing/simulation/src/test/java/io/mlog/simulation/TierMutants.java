package io.mlog.simulation;

import java.util.List;

/** The mutants of tiered storage. */
final class TierMutants {
    private static final String CORE = "server/core/src/main/java/io/mlog/core/";
    private static final String PARTITION = "server/partitions/src/main/java/io/mlog/partitions/";
    private static final String TIERING = "server/tiering/src/main/java/io/mlog/tiering/";

    private TierMutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                        "an upload is committed without the epoch fence",
                        CORE + "metadata/RemoteDecider.java",
                        ".leaderEpoch() == change.leaderEpoch()",
                        ".leaderEpoch() >= change.leaderEpoch()",
                        TierScenarios.DEPOSED,
                        200),
                new Mutant(
                        "an upload is committed without the sequence check",
                        CORE + "metadata/RemoteDecider.java",
                        "yield continues && next.end()",
                        "yield next.end()",
                        TierScenarios.REPEATED,
                        Mutant.NEVER),
                new Mutant(
                        "an upload passes the last stable offset",
                        TIERING + "write/Tenure.java",
                        "partition.lastStableOffset()",
                        "partition.highWatermark()",
                        TierScenarios.TRANSACTION,
                        50),
                new Mutant(
                        "a footer lists no aborted transactions",
                        TIERING + "objects/DataObject.java",
                        "new Footer(key, name, chunks, aborted())",
                        "new Footer(key, name, chunks, List.of())",
                        TierScenarios.TRANSACTION,
                        50),
                new Mutant(
                        "local retention ignores the remote end",
                        PARTITION + "LocalRetention.java",
                        "limits(0)",
                        "new RetentionLimits(0, 0, replica.highWatermark().value())",
                        TierScenarios.OUTAGE,
                        50),
                new Mutant(
                        "a chunk's checksum is not verified",
                        TIERING + "objects/RemoteObjects.java",
                        "(int) crc.getValue() != chunk.crc()",
                        "false",
                        TierScenarios.WRONG_BYTES,
                        200),
                new Mutant(
                        "a failed download is reported as out of range",
                        PARTITION + "ReplicaReader.java",
                        "ErrorCode.STORAGE_ERROR,",
                        "ErrorCode.OFFSET_OUT_OF_RANGE,",
                        TierScenarios.WRONG_BYTES,
                        50),
                new Mutant(
                        "the collector deletes unsettled objects",
                        CORE + "tiering/Garbage.java",
                        "written.leaderEpoch() < leaderEpoch",
                        "written.leaderEpoch() <= leaderEpoch",
                        TierScenarios.COLLECTION,
                        50),
                new Mutant(
                        "the collector judges in the present metadata",
                        TIERING + "backup/Collector.java",
                        "RemoteLog remote = StoredTopics.logOf(horizon, name);",
                        "RemoteLog remote = StoredTopics.logOf(log.image(), name);",
                        TierScenarios.COLLECTION,
                        50),
                new Mutant(
                        "the collector ignores claims",
                        TIERING + "backup/Sweep.java",
                        "claimed.contains(owner, name)",
                        "false",
                        TierScenarios.RETURNING,
                        200),
                new Mutant(
                        "an idle source does not show that it runs",
                        TIERING + "backup/Claimants.java",
                        "own.see(other);",
                        "",
                        TierScenarios.TAKE_OVER,
                        Mutant.NEVER),
                new Mutant(
                        "the collector trusts the time in a backup's name",
                        TIERING + "backup/BackupAges.java",
                        "nowMs - written.beforeMs >= ageMs",
                        "false",
                        TierScenarios.FAST_CLOCK,
                        Mutant.NEVER),
                new Mutant(
                        "a write does not confirm the store",
                        TIERING + "objects/GatedStore.java",
                        "gate.confirm(store);\n        store.put(",
                        "store.put(",
                        TierScenarios.WRONG_STORE,
                        200),
                new Mutant(
                        "a broker confirms its own clock",
                        CORE + "clock/ClockAgreement.java",
                        "return ranked(peerOffsetsMs.length + 1 - quorum, ownOffsetMs);",
                        "return ownOffsetMs;",
                        TierScenarios.CLOCK_AHEAD,
                        200),
                new Mutant(
                        "a slow leader stamps records with its own clock",
                        CORE + "clock/ClockAgreement.java",
                        "return laterMs > wallMs + TOLERANCE_MS ? Math.max(laterMs, datingMs) : datingMs;",
                        "return datingMs;",
                        TierScenarios.CLOCK_BEHIND,
                        Mutant.NEVER),
                new Mutant(
                        "a broker without other clocks follows a step back",
                        CORE + "clock/ClockAgreement.java",
                        "return Math.max(agreedMs, trustedAt(wallMs, uptimeMs).datingFloorMs(uptimeMs));",
                        "return agreedMs;",
                        TierScenarios.CLOCK_STEPS_BACK,
                        2000),
                new Mutant(
                        "a segment keeps the append time of a slow clock",
                        "server/storage/src/main/java/io/mlog/storage/segment/SegmentTimes.java",
                        "lastAppendMs = laterMs;",
                        "",
                        TierScenarios.CLOCK_SWINGS,
                        Mutant.NEVER),
                new Mutant(
                        "retention trusts the time of an upload",
                        TIERING + "write/ManifestDraft.java",
                        "TierPlan.ageFromMs(object.maxTimestampMs(), object.uploadedMs(), clock.millis())",
                        "object.firstUploadMs()",
                        TierScenarios.SLOW_CLOCK,
                        Mutant.NEVER),
                new Mutant(
                        "a follower starts without the producer snapshot",
                        PARTITION + "RemoteRestart.java",
                        "after(remote, producers,",
                        "after(remote, ByteBuffer.allocate(0),",
                        TierScenarios.NEW_REPLICA,
                        200),
                new Mutant(
                        "a follower trusts metadata that is older than its leader's",
                        PARTITION + "RemoteRestart.java",
                        "if (leaderStart <= replica.tiered().remote().end()) {",
                        "if (leaderStart >= 0) {",
                        TierScenarios.OLD_METADATA,
                        Mutant.NEVER),
                new Mutant(
                        "local retention does not wait for a durable producer snapshot",
                        PARTITION + "LocalRetention.java",
                        "limits(0)",
                        "new RetentionLimits(limits(0).ms(), limits(0).bytes(), limits(0).limitOffset())",
                        TierScenarios.RESTART,
                        200),
                new Mutant(
                        "a leader serves although it is behind the store",
                        PARTITION + "TieredLog.java",
                        "if (log.logEndOffset() < remote.end()) {",
                        "if (remote.end() < 0) {",
                        TierScenarios.LOST_DISKS,
                        50),
                new Mutant(
                        "a leader serves although it diverges from the store",
                        PARTITION + "TieredLog.java",
                        "return epoch >= 0 && epoch != remote.lastEpoch();",
                        "return false;",
                        TierScenarios.DIVERGED,
                        Mutant.NEVER),
                new Mutant(
                        "a recovery extends a leader epoch over dropped segments",
                        "server/storage/src/main/java/io/mlog/storage/recovery/TailScan.java",
                        ".size() > before.size()",
                        ".size() < 0",
                        TierScenarios.LOST_EPOCH,
                        Mutant.NEVER),
                new Mutant(
                        "DeleteRecords is not recorded in the metadata",
                        PARTITION + "LocalRecords.java",
                        "partition.tiered().isInUse()",
                        "false",
                        TierScenarios.DELETE_RECORDS,
                        50),
                new Mutant(
                        "retention counts the object that it deletes",
                        CORE + "tiering/TierPlan.java",
                        "totalBytes - oldest.bytes()",
                        "totalBytes",
                        TierScenarios.RETENTION,
                        200));
    }
}
