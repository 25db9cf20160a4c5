package io.mlog.inspection;

import static io.mlog.inspection.InspectedBroker.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.FakeCaller;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.services.cluster.Health;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeFindingsTest {
    private static final int NO_LEADER = -1;

    @AutoClose private final InspectedBroker broker = new InspectedBroker();
    private final MemoryLog log = broker.addPartition("orders");
    private Caller caller = Caller.UNRESTRICTED;
    private ListFindings.Request request =
            new ListFindings.Request(Optional.empty(), OptionalInt.empty(), true);

    @Test
    void aHealthyClusterHasNoFindingsAndABrokerMayStop() {
        assertThat(response()).isEqualTo(new ListFindings.Response(List.of(), List.of()));
    }

    @Test
    void anOfflineBrokerIsOneFindingForAllOfItsPartitions() {
        broker.addPartition("bills", 1, ALL, List.of(1, 2));
        broker.offlineNodes.add("n3");

        assertThat(findings()).containsExactly("warning BROKER_AWAY n3");
        assertThat(sentence())
                .isEqualTo(
                        "n3 has failed or was stopped: a replica is out of sync in 2 partitions.");
    }

    @Test
    void aLaggingBrokerIsAProblemOnceWritesAreRejected() {
        broker.addPartition("bills", 1, ALL, List.of(1, 2));
        assertThat(findings()).containsExactly("warning BROKER_BEHIND n3");

        broker.addPartition("carts", 1, List.of(1, 3), List.of(1));
        assertThat(findings()).containsExactly("problem BROKER_BEHIND n3");
        assertThat(sentence()).contains("acks=all is rejected in 1 partition");
    }

    @Test
    void aMissingLeaderIsAttributedToAFencedBrokerIfThereIsOne() {
        broker.addPartition("bills", NO_LEADER, ALL, List.of(3));
        assertThat(findings()).containsExactly("problem NO_LEADER bills");

        broker.register(3, "host-3", InspectedBroker.VERSION, true);
        assertThat(findings()).containsExactly("problem BROKER_AWAY n3");
        assertThat(sentence()).startsWith("n3 is fenced: 1 partition cannot be read or written");
    }

    @Test
    void aMissingControllerIsAProblem() {
        broker.controller = Optional.empty();

        assertThat(findings()).containsExactly("problem NO_CONTROLLER fake-cluster");
    }

    @Test
    void aSingleReplicaIsReportedWithTheCommandThatAddsReplicas() {
        broker.addPartition("bills", 1, List.of(1), List.of(1));

        assertThat(findings()).hasSize(2).contains("note TOO_FEW_REPLICAS bills");
        assertThat(response().findings().getLast().sentence())
                .contains("mlog topic reassign bills --replication-factor 3");
    }

    @Test
    void aTopicOfAnEarlierReleaseWithFewReplicasIsAWarning() {
        broker.addPartition("bills", 1, List.of(1, 2), List.of(1, 2));
        assertThat(findings()).isEmpty();

        broker.topics.metadataVersion = MetadataLevel.AUTOMATIC_REPLICAS;

        assertThat(findings()).containsExactly("warning TOO_FEW_REPLICAS fake-cluster");
    }

    @Test
    void aDuplicateAddressNamesTheBrokerToRestartUnlessItIsFenced() {
        broker.register(2, "host-3", InspectedBroker.VERSION, false);
        assertThat(sentence()).contains("Restart n2", "--advertise-client-addr=host-2:9094");

        broker.register(2, "host-3", InspectedBroker.VERSION, true);
        assertThat(findings()).containsExactly("warning BROKER_AWAY n2");
    }

    @ParameterizedTest
    @CsvSource({"60000, note", "60001, warning"})
    void anOpenTransactionBecomesAWarningAfterAMinute(long ageMs, String level) {
        log.beginTransaction(InspectedBroker.NOW_MS - ageMs, "a");
        assertThat(findings()).containsExactly(level + " OPEN_TRANSACTION orders");

        log.commit();
        assertThat(findings()).isEmpty();
    }

    @Test
    void aCorruptFollowerIsReportedAlthoughItIsInSync() {
        MemoryLog followed = broker.addPartition("orders", 2, List.of(1, 2), List.of(1, 2));
        assertThat(findings()).isEmpty();

        followed.problem = "corrupt batch";

        assertThat(findings()).containsExactly("warning DAMAGED_LOG n1");
        assertThat(sentence()).contains("1 follower replica", "orders-1: corrupt batch");
    }

    @Test
    void aRequestForOnePartitionOmitsOtherPartitionsAndUnrelatedBrokers() {
        log.problem = "corrupt batch";
        broker.addPartition("orders", 1, List.of(1, 2), List.of(1, 2));
        broker.offlineNodes.add("n3");
        assertThat(findings())
                .containsExactly("problem DAMAGED_LOG orders", "warning BROKER_AWAY n3");

        request = new ListFindings.Request(Optional.of("orders"), OptionalInt.of(1), false);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aCallerWithoutPermissionsSeesNeitherTopicsNorDirectories() {
        log.problem = "corrupt batch";
        broker.health =
                new Health(
                        true, List.of(new Health.Problem(Health.Kind.DISK_FULL, "/data is full")));
        assertThat(response().toString()).contains("orders", "/data");

        caller = new FakeCaller((_, _, _) -> false);
        assertThat(response().findings())
                .map(Finding::cause)
                .containsExactly("DISK_FULL", Finding.NOT_CHECKED);
        assertThat(response().toString()).doesNotContain("orders", "/data");
    }

    @Test
    void theRisksOfAStopIncludeTheQuorumLeadersAndMinIsr() {
        broker.offlineNodes.add("n3");
        broker.addPartition("bills", 1, ALL, List.of(1));
        broker.addPartition("carts", 2, ALL, List.of(1, 2));

        assertThat(response().againstStop())
                .satisfiesExactly(
                        risk -> assertThat(risk).contains("1 of 3 voters"),
                        risk -> assertThat(risk).endsWith("no leader: bills-0"),
                        risk -> assertThat(risk).endsWith("acks=all: carts-0, orders-0"));
    }

    private ListFindings.Response response() {
        return broker.inspections.findings(request, caller).join();
    }

    private List<String> findings() {
        return response().findings().stream()
                .map(each -> each.level() + " " + each.cause() + " " + each.name())
                .toList();
    }

    private String sentence() {
        return response().findings().getFirst().sentence();
    }
}
