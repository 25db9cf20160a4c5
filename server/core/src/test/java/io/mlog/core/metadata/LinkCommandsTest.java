package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.command.MetadataCommand.ChangeLink;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.LinkView;
import io.mlog.model.Acl;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every accepted step is also encoded, decoded and repeated, and so is the resulting image. */
class LinkCommandsTest {
    private static final TopicId ORDERS = new TopicId(1, 2);
    private static final Link OLD = link("old", "kafka");
    private static final List<Long> ENDS = List.of(10L, 20L);
    private static final Fence FENCE =
            new Fence(LinkedTopic.FenceMethod.MESSAGE_SIZE, Optional.of("5000"));
    private static final LinkStep ADD =
            new LinkStep.AddTopic("old", "orders", ORDERS, 2, Map.of("retention.ms", "9"), 7);
    private static final LinkStep CUT_OVER = new LinkStep.CutOver(ORDERS, ENDS, false);
    private static final Map<String, LinkStep> STEPS =
            Map.of(
                    "cutover", CUT_OVER,
                    "failover", new LinkStep.BeginFailover(ORDERS),
                    "promote", new LinkStep.FinishFailover(ORDERS, ENDS),
                    "rollback", new LinkStep.BeginRollback(ORDERS),
                    "abort", new LinkStep.AbortRollback(ORDERS),
                    "finish", new LinkStep.FinishRollback(ORDERS),
                    "adopt", new LinkStep.AdoptTopic("old", ORDERS, 7),
                    "recopy", new LinkStep.Recopy(ORDERS, Map.of(1, new Truncation(5, 5))),
                    "fence", new LinkStep.RecordFence(ORDERS, FENCE));

    private Commands cluster = Commands.clusterOf(3);

    LinkCommandsTest() {
        done(new LinkStep.Create(OLD), ADD);
    }

    static Link link(String name, String source) {
        return new Link(
                name,
                source,
                false,
                List.of(new HostPort("127.0.0.1", 9092)),
                Map.of("security.protocol", "SSL"),
                new Link.Secrets("Y2lwaGVy"),
                List.of("orders.*"),
                List.of("tmp"),
                1000,
                false);
    }

    @ParameterizedTest
    @CsvSource({
        // The columns are cutover, failover, promote, rollback, abort, finish, adopt and recopy.
        "fence,                     PROMOTED PROMOTING -        -      -        -      FOLLOWING FOLLOWING",
        "recopy,                    -        -         -        -      -        -      FOLLOWING FOLLOWING",
        "failover,                  -        PROMOTING PROMOTED -      -        -      -         -",
        "failover promote,          -        PROMOTED  PROMOTED FENCED PROMOTED -      FOLLOWING -",
        "cutover,                   PROMOTED -         -        FENCED PROMOTED -      FOLLOWING -",
        "cutover rollback,          -        -         -        FENCED PROMOTED FENCED FOLLOWING -",
        "failover promote rollback, -        -         -        FENCED PROMOTED FENCED FOLLOWING -",
        "cutover rollback finish,   -        -         -        FENCED -        FENCED FOLLOWING -"
    })
    void onlyTheListedTransitionsAreAcceptedAndEachRaisesTheEpochs(String history, String row) {
        play(history);
        MetadataImage start = cluster.image();
        LinkState before = linked().state();
        int highest = Collections.max(epochs());
        var expected = List.of(row.split(" +")).iterator();

        for (String step :
                List.of(
                        "cutover",
                        "failover",
                        "promote",
                        "rollback",
                        "abort",
                        "finish",
                        "adopt",
                        "recopy")) {
            cluster = Commands.from(start);
            String state = expected.next();
            if (state.equals("-")) {
                assertThat(rejected(step(step))).contains("topic 'orders'");
                continue;
            }
            play(step);
            assertThat(linked().state()).as(step).hasToString(state);
            if (linked().state() != before) {
                assertThat(epochs()).as(step).allMatch(epoch -> epoch > highest);
            }
        }
    }

    @Test
    void aTopicHasTheSourcesIdAndStaysFarAboveItsEpochs() {
        assertThat(cluster.topic("orders").id()).isEqualTo(ORDERS);
        assertThat(cluster.topic("orders").replicationFactor()).isEqualTo(3);

        done(
                new LinkStep.AddPartitions(ORDERS, 3, 300_000),
                new LinkStep.RaiseEpoch(ORDERS, 300_000));
        assertThat(epochs()).containsExactly(1_000_007, 1_000_007, 1_300_000);

        done(new LinkStep.RaiseEpoch(ORDERS, 600_000));
        assertThat(epochs()).containsExactly(1_600_000, 1_600_000, 1_300_000);
        assertThat(rejected(new LinkStep.RaiseEpoch(ORDERS, Integer.MAX_VALUE)))
                .contains("at most");

        play("failover");
        assertThat(epochs()).containsOnly(linked().promotionEpoch());
    }

    @Test
    void lateBackgroundStepsLeaveAPromotedTopicAlone() {
        done(new LinkStep.SetConfigs(ORDERS, Map.of("retention.bytes", "8")), CUT_OVER);
        TopicImage promoted = cluster.topic("orders");

        done(
                ADD,
                new LinkStep.SetConfigs(ORDERS, Map.of("retention.ms", "1")),
                new LinkStep.AddPartitions(ORDERS, 9, 0),
                stop());

        assertThat(promoted.configs())
                .isEqualTo(Map.of("retention.ms", "9", "retention.bytes", "8"));
        assertThat(cluster.topic("orders")).isEqualTo(promoted);
        assertThat(linked().cutoverOffsets()).isEqualTo(ENDS);
    }

    @Test
    void aStopPreventsTheCutoverAndDoesNotReturnAfterAResume() {
        LinkStep stop = stop();
        done(stop);
        assertThat(rejected(CUT_OVER)).contains("partition 1 is stopped: the source lost records");

        done(new LinkStep.Resume(ORDERS), stop);

        assertThat(linked().copies(1)).isTrue();
    }

    @Test
    void aSecondRecopyOnlyExtendsAPendingTruncation() {
        done(
                stop(),
                step("recopy"),
                new LinkStep.Recopy(ORDERS, Map.of(1, new Truncation(0, Long.MAX_VALUE))));

        assertThat(linked().stopped()).isEmpty();
        assertThat(linked().truncations()).isEqualTo(Map.of(1, new Truncation(0, 5)));
        assertThat(rejected(new LinkStep.Recopy(ORDERS, Map.of(2, new Truncation(0, 0)))))
                .contains("no partition 2");
    }

    @Test
    void aCutoverPromotesAllTopicsOrNone() {
        TopicId bills = new TopicId(1, 3);
        done(new LinkStep.AddTopic("old", "bills", bills, 3, Map.of(), 0));

        assertThat(rejected(CUT_OVER, new LinkStep.CutOver(bills, ENDS, false)))
                .contains("3 partitions");
    }

    @Test
    void theFirstRecordOfAFenceStaysAndALateCutoverNeedsIt() {
        done(
                step("fence"),
                new LinkStep.RecordFence(ORDERS, new Fence(FENCE.method(), Optional.of("78"))));
        assertThat(linked().sourceFence()).contains(FENCE);

        done(new LinkStep.ClearFence(ORDERS));

        assertThat(rejected(new LinkStep.CutOver(ORDERS, ENDS, true))).contains("was lifted");
    }

    @Test
    void bothFencesAreRecordedOnlyFromTheirMetadataVersion() {
        Fence both = new Fence(LinkedTopic.FenceMethod.ACL_AND_SIZE, Optional.of("5000"));
        done(new LinkStep.RecordFence(ORDERS, both));
        assertThat(linked().sourceFence()).contains(both);

        cluster = Commands.clusterOf(3, MetadataLevel.DOUBLE_FENCES - 1);
        done(new LinkStep.Create(OLD), ADD);
        assertThat(rejected(new LinkStep.RecordFence(ORDERS, both)))
                .contains("metadata version 12");
    }

    @Test
    void theReturnedOffsetsOutliveLaterRollbacksButNotANewCopy() {
        LinkStep returned = new LinkStep.RecordReturned(ORDERS, List.of(15L));
        assertThat(rejected(returned)).contains("because it is FOLLOWING");

        play("cutover rollback abort");
        done(returned);
        play("rollback abort rollback finish");
        assertThat(Stream.of(0, 1, 2).map(linked()::returnedOffset)).containsExactly(15L, 20L, 0L);
        play("adopt");
        assertThat(linked().returnedOffsets()).isEmpty();

        cluster = Commands.clusterOf(3, MetadataLevel.RETURNED_OFFSETS - 1);
        done(new LinkStep.Create(OLD), ADD, CUT_OVER);
        assertThat(rejected(returned)).contains("metadata version 13");
    }

    @ParameterizedTest
    @CsvSource({"fence, cutover", "failover, failover", "cutover rollback, rollback"})
    void nothingIsDeletedDuringAnUnfinishedOperation(String history, String command) {
        play(history);

        assertThat(rejected(new LinkStep.Delete("old", true)))
                .contains("mlog link " + command + " old");
        assertThat(cluster.refused(new DeleteTopic("orders", ORDERS)).message())
                .contains("unfinished");
    }

    @Test
    void deletingALinkKeepsPromotedTopicsAndDeletesOthersOnlyOnRequest() {
        done(
                CUT_OVER,
                new LinkStep.AddTopic("old", "bills", new TopicId(1, 3), 1, Map.of(), 0),
                new LinkStep.MoveGroups("old", Set.of("a", "b"), Set.of()));
        assertThat(rejected(new LinkStep.Delete("old", false)))
                .contains("still copies topic 'bills'");

        done(new LinkStep.Delete("old", true));

        assertThat(cluster.image().topicsByName()).containsOnlyKeys("orders");
        assertThat(cluster.image().links().topics()).isEmpty();
        assertThat(cluster.image().links().movedGroups()).isEmpty();
        assertThat(rejected(ADD)).contains("does not exist");
    }

    @Test
    void anUndeletedTopicIsNotLinked() {
        cluster.done(new DeleteTopic("orders", ORDERS));
        KeptStep.Holders first = new KeptStep.Holders(List.of(1), 0);
        int partitions = cluster.image().kept().topic(ORDERS).orElseThrow().partitions().size();

        cluster.done(
                new ChangeKept(
                        new KeptStep.Undelete(
                                ORDERS, "orders", Collections.nCopies(partitions, first))));

        assertThat(cluster.topic("orders").id()).isEqualTo(ORDERS);
        assertThat(cluster.image().links().topics()).isEmpty();
    }

    @Test
    void aDeletedTopicReturnsWithHigherEpochsUnlessItWasPromoted() {
        done(stop());
        PartitionImage deleted = cluster.topic("orders").partitions().get(1);
        cluster.done(new DeleteTopic("orders", ORDERS));
        done(ADD);
        // The kept topic has the same ID, so the online brokers must delete their files first.
        cluster.done(new ChangeKept(new KeptStep.Confirm(1, List.of(ORDERS))));
        cluster.fence(3);
        done(ADD);
        assertThat(cluster.image().topicsByName()).isEmpty();
        cluster.done(new ChangeKept(new KeptStep.Confirm(2, List.of(ORDERS))));
        done(ADD);
        assertThat(cluster.image().kept().discarded()).isEmpty();
        assertThat(cluster.topic("orders").partitions())
                .allMatch(it ->
                        it.leaderEpoch() > deleted.leaderEpoch()
                                && it.partitionEpoch() > deleted.partitionEpoch());

        done(CUT_OVER);
        cluster.done(new DeleteTopic("orders", ORDERS));
        done(ADD);

        assertThat(cluster.image().topicsByName()).isEmpty();
        assertThat(cluster.image().kept().topic(ORDERS)).isPresent();
    }

    @Test
    void clientsAddPartitionsOnlyToAWritableTopic() {
        var more = new MetadataCommand.CreatePartitions("orders", 3, List.of());
        assertThat(cluster.refused(more).message()).contains("link 'old'");
        done(CUT_OVER, new LinkStep.FenceFor(ORDERS, "third"));
        assertThat(cluster.refused(more).message()).contains("cluster third");

        done(new LinkStep.UnfenceFor(ORDERS, "third"));
        cluster.done(more);

        assertThat(linked().cutoverOffset(2)).isZero();
    }

    @Test
    void aFenceBelongsToOneClusterUntilAReverseLinkAdoptsTheTopic() {
        assertThat(rejected(new LinkStep.FenceFor(ORDERS, "third"))).contains("FOLLOWING");
        done(CUT_OVER, new LinkStep.FenceFor(ORDERS, "third"));
        assertThat(epochs()).containsOnly(1_000_009);
        assertThat(rejected(new LinkStep.FenceFor(ORDERS, "fourth"))).contains("cluster third");
        assertThat(rejected(new LinkStep.UnfenceFor(ORDERS, "fourth"))).contains("cluster third");
        assertThat(rejected(step("rollback"))).contains("cluster third");

        done(
                new LinkStep.Create(link("back", "third")),
                new LinkStep.AdoptTopic("back", ORDERS, 2_000_010));

        assertThat(linked()).isEqualTo(LinkedTopic.following(ORDERS, "back"));
        assertThat(cluster.image().links().fences()).isEmpty();
        assertThat(epochs()).containsOnly(3_000_010);
    }

    @Test
    void localAclsAndQuotasAreNeitherChangedNorRemoved() {
        Acl local = new Acl(ResourceType.TOPIC, "a", false, "User:a", "*", Operation.READ, true);
        Acl copied = new Acl(ResourceType.TOPIC, "b", false, "User:a", "*", Operation.READ, true);
        var user = new QuotaEntity(Optional.of("a"), Optional.empty());
        QuotaKey key = QuotaKey.REQUEST_PERCENTAGE;
        cluster.done(
                new MetadataCommand.ChangeAccess(
                        List.of(
                                new AccessEdit.AddAcl(local),
                                new AccessEdit.SetQuota(user, key, 1)),
                        false));
        AccessImage before = cluster.image().access();

        done(
                new LinkStep.CopyAccess(
                        "old",
                        List.of(
                                new AccessEdit.AddAcl(local),
                                new AccessEdit.AddAcl(copied),
                                new AccessEdit.SetQuota(user, key, 2))));
        assertThat(cluster.image().access().acls()).containsExactly(local, copied);
        done(
                new LinkStep.CopyAccess(
                        "old",
                        List.of(
                                new AccessEdit.RemoveAcl(local),
                                new AccessEdit.RemoveAcl(copied),
                                new AccessEdit.RemoveQuota(user, key))));

        assertThat(cluster.image().access()).isEqualTo(before);
    }

    @Test
    void anAlterDoesNotOverwriteAnotherOne() {
        done(new LinkStep.Alter(OLD, OLD.withPaused(true)));

        assertThat(rejected(new LinkStep.Alter(OLD, OLD.withSecrets(Link.Secrets.NONE))))
                .contains("another request");
        assertThat(rejected(new LinkStep.Alter(OLD.withPaused(true), link("old", "other"))))
                .contains("cluster kafka");
        assertThat(cluster.image().toString()).doesNotContain(OLD.secrets().encrypted());
    }

    @Test
    void invalidLinksAndConflictingTopicsAreRejected() {
        TopicId other = new TopicId(5, 5);
        assertThat(rejected(new LinkStep.Create(link("self", Commands.CLUSTER))))
                .contains("to itself");
        assertThat(rejected(new LinkStep.Create(link("old", "other")))).contains("already exists");
        assertThat(rejected(new LinkStep.Create(link("a b", "other")))).contains("link name");
        assertThat(rejected(new LinkStep.Create(link("a", "x".repeat(MetadataLimits.LINK_LENGTH)))))
                .contains("limit");
        assertThat(rejected(new LinkStep.AddTopic("old", "orders", other, 1, Map.of(), 0)))
                .contains("already exists");
        assertThat(
                        rejected(
                                new LinkStep.AddTopic(
                                        "old",
                                        InternalTopics.CONSUMER_OFFSETS,
                                        other,
                                        1,
                                        Map.of(),
                                        0)))
                .contains("internal");
        for (int i = 1; i < MetadataLimits.LINKS; i++) {
            done(new LinkStep.Create(link("link" + i, "kafka")));
        }
        assertThat(rejected(new LinkStep.Create(link("more", "kafka")))).contains("limit");
        assertThat(rejected(new LinkStep.AdoptTopic("link1", ORDERS, 0))).contains("link 'old'");
    }

    @Test
    void replicasStillKnowThatALogWasCopiedAfterItsLinkIsDeleted() {
        done(CUT_OVER);
        int promotion = linked().promotionEpoch();

        done(new LinkStep.Delete("old", false));

        assertThat(promotion).isPositive();
        assertThat(cluster.image().links().view(ORDERS, 0))
                .isEqualTo(new LinkView.Writable(Long.MAX_VALUE, promotion));
        cluster.done(new DeleteTopic("orders", ORDERS));
        assertThat(cluster.image().links().promotionEpochs()).isEmpty();
    }

    @Test
    void anOlderMetadataVersionHasNoTraceOfLinks() {
        cluster = Commands.clusterOf(1, MetadataLevel.LINKS - 1).withTopic(1);
        cluster.done(new DeleteTopic("t", TopicId.ZERO));

        assertThat(rejected(new LinkStep.Create(OLD))).contains("metadata version 11");
        assertThat(cluster.image().links()).isEqualTo(LinksImage.EMPTY);
    }

    private LinkStep stop() {
        return new LinkStep.Stop(
                ORDERS,
                1,
                epochs().get(1),
                new LinkedTopic.Stop(LinkedTopic.StopCause.DIVERGED, 5, "the source lost records"));
    }

    private static LinkStep step(String name) {
        return Objects.requireNonNull(STEPS.get(name));
    }

    private void play(String history) {
        Stream.of(history.split(" ")).forEach(name -> done(step(name)));
    }

    private void done(LinkStep... steps) {
        for (LinkStep step : steps) {
            ChangeLink command = new ChangeLink(step);
            assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                    .isEqualTo(command);
            cluster.done(command);
            MetadataImage once = cluster.image();
            assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(once)))).isEqualTo(once);
            cluster.done(command);
            assertThat(cluster.image()).isEqualTo(once.stepped(cluster.image().appliedIndex()));
        }
    }

    private String rejected(LinkStep... steps) {
        return cluster.refused(new ChangeLink(List.of(steps))).message();
    }

    private LinkedTopic linked() {
        return cluster.image().links().topic(ORDERS).orElseThrow();
    }

    private List<Integer> epochs() {
        return cluster.topic("orders").partitions().stream()
                .map(PartitionImage::leaderEpoch)
                .toList();
    }
}
