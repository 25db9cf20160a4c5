package io.mlog.core.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.core.metadata.command.MetadataCommand.FenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.SetTopicConfigs;
import io.mlog.core.metadata.command.MetadataCommand.UnfenceBroker;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A cluster that began with one broker, and the copies of its own topic. */
class MissingCopiesTest {
    private static final String OFFSETS = "__consumer_offsets";
    private static final long WAIT = MissingCopies.PATIENCE_MS;

    private final MetadataMachine cluster = new MetadataMachine(MetadataImage.EMPTY);
    private final MissingCopies copies = new MissingCopies(3, "registry");
    private long index;

    MissingCopiesTest() {
        apply(new MetadataCommand.CreateCluster("c", MetadataLevel.NEWEST));
        join(1);
    }

    private void apply(MetadataCommand command) {
        index += 2;
        assertThat(cluster.apply(index, command)).isInstanceOf(CommandResult.Done.class);
    }

    private void join(int id) {
        HostPort address = new HostPort("127.0.0.1", 9000 + id);
        String version = MetadataLevel.told("1", "a");
        apply(new RegisterBroker("n" + id, "d" + id, 1, null, address, address, null, version));
        apply(new UnfenceBroker(id, 1, List.of()));
    }

    private void create(String topic, int partitions) {
        apply(
                new CreateTopic(
                        topic,
                        new TopicId(1, topic.length()),
                        partitions,
                        -1,
                        List.of(),
                        Map.of()));
    }

    /** What is due once everything has stayed as it is for long enough. */
    private List<Reassignment> settled(long nowMs) {
        assertThat(copies.due(cluster.image(), nowMs)).isEmpty();
        assertThat(copies.due(cluster.image(), nowMs + WAIT - 1)).isEmpty();
        return copies.due(cluster.image(), nowMs + WAIT);
    }

    private static Reassignment wish(int partition, Integer... replicas) {
        return new Reassignment(new TopicPartition(OFFSETS, partition), List.of(replicas));
    }

    @Test
    void theOwnTopicGrowsWithTheClusterAndOthersStay() {
        create(OFFSETS, 1);
        create("orders", 1);
        assertThat(settled(0)).isEmpty();

        join(2);
        join(3);

        // Broker 1 leads both topics, so another broker becomes the preferred leader.
        assertThat(settled(100_000)).containsExactly(wish(0, 3, 2, 1));
    }

    /** More than half of the copies must be in sync, so two are worse than one when one dies. */
    @Test
    void aSecondCopyWaitsForAThirdBrokerUnlessOneMayDieWithIt() {
        create(OFFSETS, 1);
        join(2);
        assertThat(settled(0)).isEmpty();

        apply(
                new SetTopicConfigs(
                        OFFSETS, List.of(new ConfigEdit.Put("min.insync.replicas", "1"))));

        assertThat(settled(100_000)).containsExactly(wish(0, 1, 2));
    }

    @Test
    void asManyCopiesAsAreAskedForAreMadeInAnyCase() {
        create(OFFSETS, 1);
        join(2);
        MissingCopies two = new MissingCopies(2, "registry");

        two.due(cluster.image(), 0);

        assertThat(two.due(cluster.image(), WAIT)).containsExactly(wish(0, 1, 2));
    }

    @Test
    void thereAreNeverMoreCopiesThanAskedFor() {
        create(OFFSETS, 1);
        for (int id = 2; id <= 5; id++) {
            join(id);
        }

        List<Reassignment> due = settled(0);

        assertThat(due).singleElement().extracting(each -> each.replicas().size()).isEqualTo(3);
        assertThat(new MissingCopies(1, "registry").due(cluster.image(), 0)).isEmpty();
    }

    @Test
    void aFewPartitionsAreCopiedAtATime() {
        create(OFFSETS, 8);
        join(2);
        join(3);
        List<Reassignment> first = settled(0);
        assertThat(first).hasSize(MissingCopies.MOST_AT_ONCE);

        apply(new MetadataCommand.ResizePartitions(first));

        assertThat(copies.due(cluster.image(), 2 * WAIT)).isEmpty();
        assertThat(copies.due(cluster.image(), 4 * WAIT)).isEmpty();
    }

    @Test
    void aMoveThatIsUnderWayIsLetAlone() {
        create(OFFSETS, 1);
        join(2);
        join(3);
        apply(new MetadataCommand.ResizePartitions(List.of(wish(0, 2))));

        assertThat(settled(0)).isEmpty();
    }

    /** A node that is taken out has given its copies away before it goes. */
    @Test
    void whatWasJustMovedIsLetAloneForAWhile() {
        create(OFFSETS, 1);
        join(2);
        join(3);
        assertThat(copies.due(cluster.image(), 0)).isEmpty();
        apply(new MetadataCommand.ResizePartitions(List.of(wish(0, 2, 1))));
        apply(new MetadataCommand.ResizePartitions(List.of(wish(0, 1))));

        assertThat(settled(WAIT)).containsExactly(wish(0, 1, 2, 3));
    }

    @Test
    void aPinnedPartitionKeepsItsReplicas() {
        create(OFFSETS, 1);
        join(2);
        join(3);

        apply(new ReassignPartitions(List.of(wish(0, 1))));

        assertThat(settled(0)).isEmpty();
    }

    @Test
    void brokersThatAreAwayDoNotCountAndLoseNothing() {
        join(2);
        join(3);
        create(OFFSETS, 1);
        apply(new FenceBroker(3, 1));

        assertThat(settled(0)).isEmpty();
    }

    @Test
    void theSchemasTopicGrowsUnderItsConfiguredName() {
        create("registry", 1);
        join(2);
        join(3);

        assertThat(settled(0))
                .singleElement()
                .satisfies(grown -> assertThat(grown.replicas()).hasSize(3));
    }
}
