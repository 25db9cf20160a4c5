package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.kept.KeptAges;
import io.mlog.core.kept.KeptExpiry;
import io.mlog.core.kept.KeptExpiry.Contents;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.KeptStep.Holders;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeptTopicsTest {
    private static final long DAY_MS = KeptImage.DEFAULT_WINDOW_MS;

    private Commands cluster =
            Commands.clusterOf(3).withTopic(Map.of("retention.ms", "5000"), 1, 2, 3);
    private final TopicId id = cluster.topic("t").id();

    @Test
    void aDeletedTopicComesBackWithItsIdAndConfigsAndTheLongestLogLeads() {
        delete("t");
        assertThat(cluster.image().topicsByName()).isEmpty();
        assertThat(cluster.image().summary().count()).isZero();

        step(undelete(id, "t", 2, 3));

        assertThat(cluster.topic("t").id()).isEqualTo(id);
        assertThat(cluster.topic("t").configs()).containsEntry("retention.ms", "5000");
        assertThat(cluster.shown("t", 0))
                .isEqualTo("1,2,3 isr 2 leader none epochs 5/1 eligible 3");
        cluster.tell(1, -1, 0);
        cluster.tell(2, -1, 0);
        assertThat(cluster.topic("t").partitions().getFirst().hasLeader()).isFalse();
        cluster.tell(3, 4, 100);
        assertThat(cluster.topic("t").partitions().getFirst().leader()).isEqualTo(3);
        assertThat(kept().topics()).isEmpty();
    }

    @Test
    void retentionSparesAnUndeletedTopicForOnePeriodFromItsReturn() {
        delete("t");
        run(round(1000, 1000, 100));
        step(undelete(id, "t", 1));
        run(round(5000, 5000, 100));

        run(round(DAY_MS + 4999, DAY_MS + 4999, 100));
        assertThat(kept().graces()).containsOnlyKeys(id);
        run(round(9 * DAY_MS, DAY_MS, 100));
        assertThat(kept().graces()).as("with a clock that is not confirmed").containsOnlyKeys(id);
        KeptExpiry last = round(DAY_MS + 5000, DAY_MS + 5000, 100);
        run(last);
        assertThat(kept().graces()).isEmpty();

        delete("t");
        step(undelete(id, "t", 1));
        run(last);
        assertThat(kept().graces()).as("after a late repetition").containsOnlyKeys(id);
        delete("t");
        assertThat(kept().graces()).isEmpty();
    }

    @Test
    void aShorterRetentionEndsTheGraceAndKeepsAllThatItRemoves() {
        delete("t");
        step(undelete(id, "t", 1));
        alter("retention.ms", "6000");
        assertThat(kept().graces()).containsOnlyKeys(id);

        alter("retention.ms", "10");

        assertThat(kept().graces()).isEmpty();
        assertThat(former(id)).isEqualTo(RetentionPolicy.UNLIMITED);
    }

    @Test
    void aReusedNameNeedsAnotherOne() {
        delete("t");
        cluster.withTopic(1);

        assertThat(cluster.refused(new ChangeKept(undelete(id, "t", 1))).code())
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        step(undelete(id, "old", 1));

        assertThat(cluster.topic("old").id()).isEqualTo(id);
        assertThat(kept().returned().get(id).formerName()).isEqualTo("t");
    }

    @Test
    void aRemovedBrokerIsReplacedAndAPartitionWithoutLogsStartsEmpty() {
        delete("t");
        cluster.fence(2);
        cluster.done(new MetadataCommand.UnregisterBroker(2));
        cluster.start(Commands.broker("n4", 1, null));

        step(undelete(id, "t"));

        assertThat(cluster.shown("t", 0)).startsWith("1,3,4 isr 1,3,4 leader 1 ");
    }

    @Test
    void aDiscardIsRememberedUntilEveryBrokerHasConfirmedItOrIsRemoved() {
        alter("retention.ms", "7");
        delete("t");

        step(new KeptStep.Discard(List.of(id)));

        List<TopicId> both = List.copyOf(kept().discarded().keySet());
        assertThat(both).hasSize(2);
        assertThat(cluster.refused(new ChangeKept(undelete(id, "t", 1))).message())
                .contains("discarded");
        step(new KeptStep.Confirm(1, both));
        step(new KeptStep.Confirm(2, both));
        assertThat(kept().discarded().get(id).brokers()).containsExactly(3);
        cluster.fence(3);
        cluster.done(new MetadataCommand.UnregisterBroker(3));
        assertThat(kept()).isEqualTo(KeptImage.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7, true",
        "retention.bytes, 0, true",
        "retention.ms, 5001, false",
        "retention.ms, -1, false",
        "cleanup.policy, compact, false",
        "segment.ms, 7, false"
    })
    void onlyAShorterRetentionKeepsRecords(String config, String value, boolean keeps) {
        alter(config, value);

        assertThat(kept().retentionOf(id).isPresent()).isEqualTo(keeps);
    }

    @Test
    void addingThePolicyDeleteKeepsEverything() {
        alter("cleanup.policy", "compact");
        alter("cleanup.policy", "compact,delete");

        assertThat(former(id)).isEqualTo(RetentionPolicy.UNLIMITED);
    }

    @Test
    void aSecondShorteningKeepsWhatTheFirstConfigsKeptForAnotherPeriod() {
        alter("retention.ms", "100");
        run(round(1000, 1000, 100));
        alter("retention.ms", "7");
        run(round(DAY_MS + 1000, DAY_MS + 1000, 100));

        assertThat(kept().topics()).hasSize(1);
        assertThat(former(id)).isEqualTo(new RetentionPolicy(5000, -1));
    }

    @Test
    void aFloorOnlyRisesAndOutlivesAnotherShortening() {
        step(new KeptStep.Erase(List.of(new KeptStep.Floor(id, 0, 99))));
        assertThat(kept().topics()).isEmpty();
        alter("retention.ms", "100");

        step(new KeptStep.Erase(List.of(new KeptStep.Floor(id, 0, 40))));
        step(new KeptStep.Erase(List.of(new KeptStep.Floor(id, 0, 30))));
        alter("retention.ms", "7");

        assertThat(kept().retentionOf(id).orElseThrow().cause())
                .isEqualTo(
                        new KeptTopic.Retention(id, new RetentionPolicy(5000, -1), Map.of(0, 40L)));
    }

    @Test
    void removedRecordsComeBackAsASeparateTopicWithoutRetention() {
        alter("retention.ms", "7");
        TopicId entry = kept().retentionOf(id).orElseThrow().id();
        String live = cluster.shown("t", 0);

        step(undelete(entry, "rescued", 1));

        assertThat(cluster.shown("t", 0)).isEqualTo(live);
        assertThat(RetentionPolicy.of(cluster.image(), cluster.topic("rescued")))
                .isEqualTo(RetentionPolicy.UNLIMITED);
        assertThat(kept().retentionOf(id)).isEmpty();
    }

    @Test
    void whatRetentionRemovesFromARenamedTopicIsKeptUnderTheNewName() {
        alter("retention.ms", "7");
        delete("t");

        step(undelete(id, "private", 1));

        assertThat(kept().retentionOf(id).orElseThrow().name()).isEqualTo("private");
    }

    @Test
    void anUndeletionThatLacksAPartitionWithKeptObjectsIsRejected() {
        alter("retention.ms", "7");
        done(new MetadataCommand.CreatePartitions("t", 2, List.of()));
        TopicId entry = keepObjects(1, List.of());

        assertThat(cluster.refused(new ChangeKept(undelete(entry, "rescued", 1))).message())
                .contains("has 2 partitions");
    }

    @Test
    void localRetentionSparesTheSegmentsThatFillAGapOfTheKeptObjects() {
        alter("local.retention.ms", "5");
        alter("retention.ms", "7");
        TopicId entry = keepObjects(0, List.of(new OffsetGap(3, 6)));

        step(undelete(entry, "rescued", 1));

        assertThat(cluster.topic("rescued").configs())
                .containsEntry("local.retention.ms", "-1")
                .containsEntry("local.retention.bytes", "-1");
    }

    @Test
    void aLowerDefaultAffectsOnlyTopicsThatInheritIt() {
        declareRetention("60000");
        cluster.done(cluster.topic("plain", 1, 3));
        set("retention-ms", "90000");
        assertThat(kept().topics()).isEmpty();

        set("retention-ms", "30");

        assertThat(kept().oldestFirst()).extracting(KeptTopic::name).containsExactly("plain");
        assertThat(former(cluster.topic("plain").id()).ms()).isEqualTo(90_000);
    }

    @Test
    void aDefaultThatIsLoweredWhileATopicIsDeletedDoesNotApplyWhenItIsBack() {
        delete("t");
        set("retention-bytes", "30");

        step(undelete(id, "t", 1));

        assertThat(RetentionPolicy.of(cluster.image(), cluster.topic("t")))
                .isEqualTo(new RetentionPolicy(5000, -1));
    }

    @Test
    void aRestartWithALowerRetentionKeepsRecordsButAnUpgradeDoesNot() {
        cluster = Commands.clusterOf(3, MetadataLevel.LINKS).withTopic(1, 2, 3);
        done(new MetadataCommand.RaiseLevel(MetadataLevel.KEPT_TOPICS));
        declareRetention("60000");
        assertThat(kept().topics()).isEmpty();
        assertThat(cluster.image().defaults().agreed()).isEmpty();

        declareRetention("30");

        assertThat(former(cluster.topic("t").id()).ms()).isEqualTo(60_000);
    }

    @Test
    void aLowerStartupRetentionCountsWhenNoBrokerHasALongerOne() {
        declareRetention("60000");
        cluster.done(cluster.topic("plain", -1, -1, List.of(List.of(1)), Map.of()));
        int added = cluster.start(Commands.broker("n4", 1, null));
        declareRetention(added, "60000");
        declareRetention("30");
        assertThat(kept().topics()).isEmpty();

        cluster.fence(added);
        done(new MetadataCommand.UnregisterBroker(added));

        assertThat(former(cluster.topic("plain").id()).ms()).isEqualTo(60_000);
    }

    @Test
    void deletionsAreFinalWithAnOlderMetadataVersion() {
        cluster = Commands.clusterOf(3, MetadataLevel.LINKS).withTopic(1, 2, 3);
        alter("retention.ms", "7");
        delete("t");

        assertThat(kept()).isEqualTo(KeptImage.EMPTY);
        assertThat(cluster.refused(new ChangeKept(undelete(id, "t", 1))).code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void aWindowOfZeroKeepsNothingAndEndsWhatIsKept() {
        alter("retention.ms", "7");
        set(KeptImage.WINDOW, "0");
        delete("t");
        assertThat(kept().topic(id)).isEmpty();

        run(round(1, 1, 100));

        assertThat(kept().topics()).isEmpty();
    }

    @Test
    void anEntryExpiresOnlyByTheConfirmedTime() {
        delete("t");
        run(round(1000, 1000, 100));

        assertThat(round(10 * DAY_MS, DAY_MS + 999, 100).steps()).isEmpty();
        run(round(10 * DAY_MS, DAY_MS + 1000, 100));

        assertThat(kept().topics()).isEmpty();
        assertThat(kept().discarded().get(id).requested()).isFalse();
    }

    @Test
    void anEntryThatAFastClockHasDatedExpiresAfterTheWindowOfRunningTime() {
        KeptAges ages = new KeptAges();
        delete("t");
        ages.note(kept(), 0);
        run(round(365 * DAY_MS, 1000, 100));
        ages.note(kept(), 5);
        ages.note(kept(), 9);

        assertThat(expiredAtUptime(ages, DAY_MS + 4)).isEmpty();
        assertThat(expiredAtUptime(ages, DAY_MS + 5)).hasSize(1);
    }

    private List<KeptTopic> expiredAtUptime(KeptAges ages, long uptimeMs) {
        return KeptExpiry.of(
                        cluster.image(),
                        0,
                        0,
                        entry -> ages.minAgeMs(entry, uptimeMs),
                        100,
                        _ -> 1,
                        _ -> Contents.RECORDS)
                .expired();
    }

    @Test
    void aLateExpirySparesATopicThatWasUndeletedAndDeletedAgain() {
        delete("t");
        run(round(1000, 1000, 100));
        KeptExpiry late = round(2 * DAY_MS, 2 * DAY_MS, 100);
        step(undelete(id, "t", 1));
        delete("t");

        run(late);

        assertThat(kept().topic(id)).isPresent();
    }

    @Test
    void theOldestEntriesAreDroppedWhenTheirMemoryIsFull() {
        for (String name : List.of("c", "a", "b")) {
            cluster.done(cluster.topic(name, 1, 1));
            delete(name);
        }

        run(round(1000, 1000, 2));

        assertThat(kept().oldestFirst()).extracting(KeptTopic::name).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"EMPTY,3,a", "EMPTY,1,a b c", "RECORDS,3,t", "UNKNOWN,2,''", "UNKNOWN,1,t a"})
    void recordsMakeRoomOnlyAfterTheEntriesThatAreOrMayBeEmpty(
            Contents newer, int room, String displaced) {
        delete("t");
        for (String name : List.of("a", "b", "c")) {
            cluster.done(cluster.topic(name, 1, 1));
            delete(name);
        }

        KeptExpiry round =
                KeptExpiry.of(
                        cluster.image(),
                        1,
                        1,
                        _ -> 0,
                        room,
                        _ -> 1,
                        kept -> kept.id().equals(id) ? Contents.RECORDS : newer);

        assertThat(String.join(" ", round.displaced().stream().map(KeptTopic::name).toList()))
                .isEqualTo(displaced);
    }

    @Test
    void dataThatWasSetAsideIsAdoptedOnlyUnderAnUnusedId() {
        List<Holders> partitions = List.of(new Holders(List.of(3), 8), new Holders(List.of(), -1));
        assertThat(cluster.refused(new ChangeKept(new KeptStep.Adopt(id, "t", "u", partitions))))
                .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_REQUEST);

        step(new KeptStep.Adopt(new TopicId(9, 9), "t", "u", partitions));

        assertThat(cluster.shown("u", 0)).isEqualTo("3,1,2 isr 3 leader none epochs 9/0");
        assertThat(cluster.topic("u").configs()).containsEntry("retention.ms", "-1");
    }

    private KeptImage kept() {
        return cluster.image().kept();
    }

    /**
     * Hands the offsets 0 to 9 of a partition's remote log over to the entry, and returns its ID.
     */
    private TopicId keepObjects(int partition, List<OffsetGap> gaps) {
        TopicId entry = kept().retentionOf(id).orElseThrow().id();
        var version = new RemoteLog.Version(1, 0, 0);
        var log = new RemoteLog(0, 10, -1, 1, 1, 1, version, RemoteLog.Oldest.NONE);
        var rest =
                new RemoteChange.Uploaded(new TopicIdPartition(id, partition), log.startingAt(10));
        done(
                new MetadataCommand.CommitRemote(
                        List.of(new RemoteChange.Kept(rest, entry, log.withGaps(gaps)))));
        return entry;
    }

    private RetentionPolicy former(TopicId topic) {
        return ((KeptTopic.Retention) kept().retentionOf(topic).orElseThrow().cause()).former();
    }

    private static KeptStep undelete(TopicId entry, String name, Integer... holders) {
        return new KeptStep.Undelete(entry, name, List.of(new Holders(List.of(holders), 4)));
    }

    private KeptExpiry round(long nowMs, long limitMs, int entries) {
        return KeptExpiry.of(
                cluster.image(), nowMs, limitMs, _ -> 0, entries, _ -> 1, _ -> Contents.RECORDS);
    }

    private void run(KeptExpiry round) {
        round.steps().forEach(this::step);
    }

    private void delete(String topic) {
        done(new DeleteTopic(topic, TopicId.ZERO));
    }

    private void alter(String config, String value) {
        done(new MetadataCommand.SetTopicConfigs("t", List.of(new ConfigEdit.Put(config, value))));
    }

    private void set(String setting, String value) {
        done(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS,
                        false,
                        List.of(new ConfigEdit.Put(setting, value))));
    }

    private void declareRetention(String ms) {
        for (int broker = 1; broker <= 3; broker++) {
            declareRetention(broker, ms);
        }
    }

    private void declareRetention(int broker, String ms) {
        done(
                new MetadataCommand.DeclareDefaults(
                        broker, cluster.boot(broker), Map.of("retention-ms", ms)));
    }

    /** Also checks that a repetition changes nothing. */
    private void step(KeptStep step) {
        done(new ChangeKept(step));
        MetadataImage once = cluster.image();
        cluster.done(new ChangeKept(step));
        assertThat(cluster.image()).isEqualTo(once.stepped(cluster.image().appliedIndex()));
    }

    /** Also checks that the command and the image survive their encodings. */
    private void done(MetadataCommand command) {
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        cluster.done(command);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }
}
