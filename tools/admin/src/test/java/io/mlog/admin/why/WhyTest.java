package io.mlog.admin.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.why.GroupOverview;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeTopic;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class WhyTest {
    private static final long NOW_MS = 1_000_000;
    private static final TopicPartition P0 = new TopicPartition("orders", 0);
    private static final TopicPartition P1 = new TopicPartition("orders", 1);

    @Test
    void aTopicThatIsWellIsSaidToBeWell() {
        assertThat(
                        Why.topic(
                                topic(2, led("n1", List.of("n1", "n2"), log(10, 10))),
                                cluster(),
                                List.of(),
                                NOW_MS))
                .containsExactly(
                        "orders has 1 partition and replication factor 2; every partition has a leader, all"
                                + " replicas are in sync, and all records are committed.");
    }

    @Test
    void whatANodeSaysIsWrongWithItIsPassedOn() {
        DescribeTopic.Partition healthy = led("n1", List.of("n1", "n2"), log(10, 10));
        DescribeCluster.Response cluster = cluster(Optional.of(List.of("its disk is full")));

        assertThat(partition(healthy, cluster)).contains("n2 reports: its disk is full.");
        assertThat(Why.topic(topic(2, healthy), cluster, List.of(), NOW_MS).getFirst())
                .endsWith("1 partition needs attention.");
    }

    @Test
    void whoIsSilentIsNotCalledWell() {
        DescribeTopic.Partition healthy = led("n1", List.of("n1", "n2"), log(10, 10));
        DescribeCluster.Response cluster = cluster(Optional.empty());

        assertThat(partition(healthy, cluster)).contains("n2 did not report its health.");
        assertThat(Why.topic(topic(2, healthy), cluster, List.of(), NOW_MS).getFirst())
                .endsWith("1 partition needs attention.");
    }

    @Test
    void nothingIsSaidOfTheRecordsOfALogThatIsOffline() {
        DescribeTopic.Log offline =
                new DescribeTopic.Log(
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        List.of(),
                        false,
                        Optional.of("no space"),
                        List.of(),
                        OptionalLong.empty(),
                        List.of(),
                        Optional.empty());

        assertThat(partition(led("n1", List.of("n1"), offline), cluster()))
                .contains("The partition's log is offline: no space.")
                .noneMatch(line -> line.contains("committed"));
    }

    @Test
    void whatWaitsForMoreReplicasIsNotSaidToBeAboutToBeCommitted() {
        DescribeTopic.Partition single = led("n1", List.of("n1"), log(10, 15));
        DescribeTopic.Partition oneOfTwo =
                new DescribeTopic.Partition(
                        0,
                        single.leaderNodeId(),
                        single.leaderAddr(),
                        7,
                        List.of("n1", "n2"),
                        single.isr(),
                        single.log(),
                        List.of(),
                        List.of());

        assertThat(partition(single, cluster())).noneMatch(line -> line.contains("are rejected"));
        assertThat(partition(oneOfTwo, cluster()))
                .anyMatch(line ->
                        line.startsWith("min.insync.replicas is 2 but only 1 replica is in sync"))
                .noneMatch(line -> line.contains("No cause for the delay"));
    }

    @Test
    void whoHoldsTheHighWatermarkBackIsNamed() {
        DescribeTopic.Log log =
                log(
                        10,
                        15,
                        new DescribeTopic.Follower("n2", true, 5, 4200),
                        new DescribeTopic.Follower("n3", true, 0, 1));

        assertThat(partition(led("n1", List.of("n1", "n2", "n3"), log), cluster("n2", "failed")))
                .anyMatch(line ->
                        line.contains("up to offset 10") && line.contains("5 records above"))
                .anyMatch(line ->
                        line.startsWith(
                                        "n2 is holding back the high watermark: it is in the ISR, but is 5 records behind")
                                && line.contains("4 s ago. The broker is failed"))
                .noneMatch(line -> line.startsWith("n3 is holding"));
    }

    @Test
    void theLeadersOwnDiskCanHoldTheHighWatermarkBack() {
        DescribeTopic.Log log =
                new DescribeTopic.Log(
                        0,
                        10,
                        15,
                        10,
                        1,
                        1,
                        List.of(),
                        true,
                        Optional.empty(),
                        List.of(),
                        OptionalLong.empty(),
                        List.of(),
                        Optional.empty());

        assertThat(partition(led("n1", List.of("n1"), log), cluster()))
                .anyMatch(line ->
                        line.contains(
                                "waiting for the leader's disk, which has flushed up to offset 10"));
    }

    @Test
    void aLeaderAloneWithADamagedLogIsToldWithWhatTheOthersHaveAndTheWayOut() {
        DescribeTopic.Log damaged =
                new DescribeTopic.Log(
                        0,
                        9,
                        9,
                        9,
                        1,
                        1,
                        List.of(
                                new DescribeTopic.Follower("n2", false, 5, 1),
                                new DescribeTopic.Follower("n3", false, 9, 1)),
                        true,
                        Optional.of("damaged at offset 4"),
                        List.of(),
                        OptionalLong.empty(),
                        List.of(),
                        Optional.empty());
        DescribeTopic.Partition alone =
                new DescribeTopic.Partition(
                        0,
                        Optional.of("n1"),
                        Optional.of(HostPort.parse("127.0.0.1:1")),
                        7,
                        List.of("n1", "n2", "n3"),
                        List.of("n1"),
                        Optional.of(damaged),
                        List.of(),
                        List.of());

        assertThat(partition(alone, cluster()))
                .contains(
                        "n1 is the only in-sync replica, and its log, which ends at offset 9, is corrupt: damaged at offset 4.",
                        "Records on the followers: n2 up to offset 4 and n3 up to offset 0.")
                .anyMatch(line -> line.contains("mlog topic elect --unclean"));
        assertThat(partition(led("n1", List.of("n1", "n2"), damaged), cluster()))
                .noneMatch(line -> line.contains("unclean"));
    }

    @Test
    void aReplicaThatIsNotInSyncIsExplained() {
        DescribeTopic.Partition partition =
                new DescribeTopic.Partition(
                        0,
                        Optional.of("n1"),
                        Optional.of(HostPort.parse("127.0.0.1:1")),
                        7,
                        List.of("n1", "n2", "n3"),
                        List.of("n1"),
                        Optional.of(
                                log(15, 15, new DescribeTopic.Follower("n3", false, 100, 65_000))),
                        List.of(),
                        List.of());

        assertThat(partition(partition, cluster("n2", "failed")))
                .contains(
                        "ISR: n1 (out of 3 replicas).",
                        "n2 is not in sync: the broker is failed; it will catch up when it is back online.",
                        "n3 is not in sync: the broker is up, is 100 records behind and was last caught up 1 min ago; it will rejoin the ISR when it has caught up.")
                .anyMatch(line ->
                        line.startsWith("min.insync.replicas is 2 but only 1 replica is in sync")
                                && line.contains("until 1 more has caught up"));
    }

    @Test
    void aPartitionWithoutALeaderSaysWhoMustComeBack() {
        DescribeTopic.Partition partition =
                new DescribeTopic.Partition(
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        7,
                        List.of("n1", "n2"),
                        List.of("n1"),
                        Optional.empty(),
                        List.of(),
                        List.of());

        assertThat(partition(partition, cluster("n1", "failed")))
                .anyMatch(line -> line.startsWith("orders-0 has no leader"))
                .anyMatch(line -> line.contains("n1 (failed)"))
                .anyMatch(line ->
                        line.startsWith("What to do: restart n1 with the existing data directory"))
                .anyMatch(line -> line.startsWith("n2 (up) may be missing acknowledged records"));
        assertThat(Why.topic(topic(2, partition), cluster("n1", "failed"), List.of(), NOW_MS))
                .contains("1 partition has no leader and cannot be read or written.");
    }

    @Test
    void whatTheReplicasOfALeaderlessPartitionHaveIsTold() {
        DescribeTopic.Partition partition =
                new DescribeTopic.Partition(
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        7,
                        List.of("n1", "n2", "n3", "n4"),
                        List.of("n1"),
                        Optional.empty(),
                        List.of(
                                has("n1", new DescribeTopic.Extent(6, 10, 40, 40)),
                                has("n2", new DescribeTopic.Extent(6, 10, 35, 50)),
                                new DescribeTopic.Candidate("n3", true, true, Optional.empty()),
                                new DescribeTopic.Candidate("n4", false, false, Optional.empty())),
                        List.of());

        assertThat(partition(partition, cluster("n3", "failed")))
                .contains(
                        "n1 has 30 records, up to offset 40; it was in sync.",
                        "n2 has 25 records, up to offset 35; it was in sync.",
                        "n3 was in sync, but has not reported its log yet.",
                        "n4 was not in sync, but its replica is unusable.",
                        "What to do: restart n3 (failed) with the existing data directory.",
                        "An unclean election would make n1 the leader and lose 10 records that consumers could already read (from offset 40) and any records stored only on n3.");
        assertThat(partition(partition, cluster("n1", "failed")))
                .contains(
                        "An unclean election would make n2 the leader and lose 15 records that consumers could already read (from offset 35) and any records stored only on n1 and n3.");
    }

    private static DescribeTopic.Candidate has(String node, DescribeTopic.Extent log) {
        return new DescribeTopic.Candidate(node, true, true, Optional.of(log));
    }

    @Test
    void aLeaderThatDoesNotAnswerIsNotCalledWell() {
        DescribeTopic.Partition partition =
                new DescribeTopic.Partition(
                        0,
                        Optional.of("n2"),
                        Optional.of(HostPort.parse("127.0.0.1:2")),
                        7,
                        List.of("n1", "n2"),
                        List.of("n1", "n2"),
                        Optional.empty(),
                        List.of(),
                        List.of());

        assertThat(Why.topic(topic(2, partition), cluster(), List.of(), NOW_MS).getFirst())
                .endsWith("1 partition needs attention.");
        assertThat(partition(partition, cluster()))
                .anyMatch(line -> line.startsWith("n2 did not report on this partition"));
    }

    @Test
    void recentRefusalsAreToldAndOldOnesAreNot() {
        DescribeTopic.Log log =
                new DescribeTopic.Log(
                        0,
                        15,
                        15,
                        15,
                        1,
                        1,
                        List.of(),
                        true,
                        Optional.empty(),
                        List.of(
                                new DescribeTopic.Refusals(
                                        "NOT_ENOUGH_REPLICAS", 312, NOW_MS - 400, "too few"),
                                new DescribeTopic.Refusals("DISK_FULL", 1, 0, "full")),
                        OptionalLong.empty(),
                        List.of(),
                        Optional.empty());

        assertThat(partition(led("n1", List.of("n1"), log), cluster()))
                .contains(
                        "Rejected 312 requests with NOT_ENOUGH_REPLICAS, most recently 400 ms ago: too few")
                .noneMatch(line -> line.contains("DISK_FULL"));
    }

    @Test
    void aPartitionThatIsNotThereHasNoExplanation() {
        assertThat(
                        Why.partition(
                                topic(1, led("n1", List.of("n1"), log(0, 0))),
                                5,
                                cluster(),
                                List.of(),
                                NOW_MS))
                .isEmpty();
    }

    @Test
    void aMemberThatDoesNotGetOnIsNamed() {
        DescribeGroup.Response group =
                group(
                        "Stable",
                        List.of(member("m1", P0), member("m2", P1)),
                        List.of(
                                new DescribeGroup.Offset(P0, 5, NOW_MS - 45_000),
                                new DescribeGroup.Offset(P1, 90, NOW_MS - 45_000)),
                        List.of());

        assertThat(
                        Why.group(
                                new GroupOverview(group, Map.of(P0, 1005L, P1, 90L)),
                                List.of(),
                                NOW_MS))
                .contains("The total lag is 1000 records.")
                .anyMatch(line ->
                        line.startsWith(
                                        "client-m1 at 127.0.0.1 (member m1) has a lag of 1000 records and has not committed for 45 s")
                                && line.contains("is not polling"))
                .noneMatch(line -> line.startsWith("client-m2") && line.contains("lag"));
    }

    @Test
    void aMemberWhoseAutomaticCommitIsSlightlyLateIsNotStalled() {
        DescribeGroup.Response group =
                group(
                        "Stable",
                        List.of(member("m1", P0)),
                        List.of(new DescribeGroup.Offset(P0, 5, NOW_MS - 7_000)),
                        List.of());

        assertThat(Why.group(new GroupOverview(group, Map.of(P0, 15L)), List.of(), NOW_MS))
                .contains("client-m1 at 127.0.0.1 (member m1) has a lag of 10 records.");
    }

    @Test
    void aKafkaStreamsApplicationIsCalledOneAndWhatItLacksIsTold() {
        DescribeGroup.Response group =
                new DescribeGroup.Response(
                        "word-count",
                        "n2",
                        "streams",
                        "NotReady",
                        "streams",
                        4,
                        "",
                        List.of(),
                        List.of(),
                        List.of(
                                new DescribeGroup.Event(
                                        NOW_MS - 3000, "NOT_READY", 4, "there is no topic lines")));

        assertThat(Why.group(new GroupOverview(group, Map.of()), List.of(), NOW_MS))
                .contains(
                        "Group word-count uses the Kafka Streams (KIP-1071) protocol and is NotReady in epoch 4. Its coordinator is n2.",
                        "3 s ago: there is no topic lines")
                .anyMatch(line -> line.startsWith("The application is missing topics"));
    }

    @Test
    void partitionsThatNobodyReadsAndThePastOfAnEmptyGroupAreTold() {
        DescribeGroup.Response group =
                group(
                        "Empty",
                        List.of(),
                        List.of(new DescribeGroup.Offset(P0, 5, NOW_MS - 45_000)),
                        List.of(
                                new DescribeGroup.Event(
                                        NOW_MS - 3000, "EXPIRED", 4, "m1 was removed: silent")));

        assertThat(Why.group(new GroupOverview(group, Map.of(P0, 6L)), List.of(), NOW_MS))
                .contains(
                        "The group has no members, so nothing is being consumed. Its committed offsets are retained.",
                        "orders-0 has a lag of 1 record and is not assigned to any member.",
                        "3 s ago: m1 was removed: silent");
    }

    @Test
    void lagIsUnknownWhereTheEndOrTheCommitIsUnknown() {
        DescribeGroup.Response group =
                group(
                        "Stable",
                        List.of(member("m1", P0)),
                        List.of(new DescribeGroup.Offset(P1, 5, NOW_MS)),
                        List.of());

        assertThat(new GroupOverview(group, Map.of(P0, 9L)).places())
                .extracting(GroupOverview.Place::partition, GroupOverview.Place::lag)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(P0, OptionalLong.empty()),
                        org.assertj.core.groups.Tuple.tuple(P1, OptionalLong.empty()));
    }

    @Test
    void anOffsetBeyondTheEndIsNoLagOfZeroAndHidesNoOther() {
        DescribeGroup.Response group =
                group(
                        "Empty",
                        List.of(),
                        List.of(
                                new DescribeGroup.Offset(P0, 12, NOW_MS),
                                new DescribeGroup.Offset(P1, 5, NOW_MS)),
                        List.of());
        GroupOverview overview = new GroupOverview(group, Map.of(P0, 9L, P1, 7L));

        assertThat(overview.places())
                .extracting(GroupOverview.Place::lag)
                .containsExactly(OptionalLong.of(-3), OptionalLong.of(2));
        assertThat(Why.group(overview, List.of(), NOW_MS))
                .contains("The total lag is 2 records.")
                .anySatisfy(sentence ->
                        assertThat(sentence)
                                .contains("orders-0, 12, is 3 past the end", "mlog group seek"));
    }

    private static List<String> partition(
            DescribeTopic.Partition partition, DescribeCluster.Response cluster) {
        return Why.partition(
                        topic(partition.replicas().size(), partition),
                        0,
                        cluster,
                        List.of(),
                        NOW_MS)
                .orElseThrow();
    }

    private static DescribeTopic.Response topic(
            int replicas, DescribeTopic.Partition... partitions) {
        return new DescribeTopic.Response(
                "orders",
                TopicId.ZERO,
                replicas,
                List.of(new DescribeTopic.Config("min.insync.replicas", Optional.of("2"), "topic")),
                List.of(partitions),
                Optional.empty());
    }

    private static DescribeTopic.Partition led(
            String leader, List<String> replicas, DescribeTopic.Log log) {
        return new DescribeTopic.Partition(
                0,
                Optional.of(leader),
                Optional.of(HostPort.parse("127.0.0.1:1")),
                7,
                replicas,
                replicas,
                Optional.of(log),
                List.of(),
                List.of());
    }

    private static DescribeTopic.Log log(
            long highWatermark, long end, DescribeTopic.Follower... followers) {
        return new DescribeTopic.Log(
                0,
                highWatermark,
                end,
                end,
                1,
                1,
                Arrays.asList(followers),
                true,
                Optional.empty(),
                List.of(),
                OptionalLong.empty(),
                List.of(),
                Optional.empty());
    }

    /** Three nodes that are up and know of no problem, but for those given as name and state. */
    private static DescribeCluster.Response cluster(String... states) {
        return cluster(Optional.of(List.of()), states);
    }

    /** The same; n2 says that of itself, and nothing when it is empty. */
    private static DescribeCluster.Response cluster(
            Optional<List<String>> second, String... states) {
        Map<String, String> other = states.length == 0 ? Map.of() : Map.of(states[0], states[1]);
        return new DescribeCluster.Response(
                "c",
                List.of("n1", "n2", "n3").stream()
                        .map(id ->
                                new DescribeCluster.Node(
                                        id,
                                        1,
                                        HostPort.parse("127.0.0.1:1"),
                                        other.getOrDefault(id, "up"),
                                        "1",
                                        List.of(),
                                        1,
                                        1,
                                        0,
                                        OptionalLong.empty(),
                                        id.equals("n2") ? second : Optional.of(List.of()),
                                        false))
                        .toList(),
                new DescribeCluster.Raft(Optional.of("n1"), 1, List.of("n1")),
                Optional.empty());
    }

    private static DescribeGroup.Response group(
            String state,
            List<DescribeGroup.Member> members,
            List<DescribeGroup.Offset> offsets,
            List<DescribeGroup.Event> events) {
        return new DescribeGroup.Response(
                "billing",
                "n2",
                "consumer",
                state,
                "consumer",
                4,
                "uniform",
                members,
                offsets,
                events);
    }

    private static DescribeGroup.Member member(String id, TopicPartition reads) {
        return new DescribeGroup.Member(
                id, Optional.empty(), "client-" + id, "127.0.0.1", 4, List.of(reads));
    }
}
