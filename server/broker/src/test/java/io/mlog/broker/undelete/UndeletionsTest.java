package io.mlog.broker.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.KeptReplica.Kind;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Entry;
import io.mlog.protocol.UndeleteTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class UndeletionsTest {
    private KeepingCluster cluster = new KeepingCluster(MetadataLevel.KEPT_TOPICS);
    private FakeCaller caller = FakeCaller.user("ann");

    @Test
    void theListAddsUpAllBrokersAndNamesThoseThatDoNotRespond() {
        cluster.deleted("orders", 1, 2, 3);
        cluster.setAside("cut", Kind.TRUNCATED, 2);
        cluster.silent.add(3);

        ListDeletedTopics.Response listed = list(Optional.empty());

        assertThat(listed.unreachable()).containsExactly("node-3");
        long untilMs = KeepingCluster.NOW_MS + KeptImage.DEFAULT_WINDOW_MS;
        assertThat(listed.entries())
                .extracting(Entry::topic, Entry::cause, Entry::localBytes, Entry::untilMs)
                .containsExactlyInAnyOrder(
                        tuple("orders", "deletion", 200L, OptionalLong.of(untilMs)),
                        tuple("cut", "truncation", 100L, OptionalLong.empty()));
    }

    @Test
    void theListSaysWhichFilesAreMissingOrUnknown() {
        TopicId id = cluster.deleted("orders", 1, 2);
        assertThat(list(Optional.empty()).entries().getFirst().problem()).isEmpty();

        cluster.files.removeIf(log -> log.brokerId() == 1);
        assertThat(list(Optional.empty()).entries().getFirst().problem())
                .contains("on node-1.", "Other brokers have all records");

        cluster.silent.add(2);
        Entry unknown = list(Optional.empty()).entries().getFirst();
        assertThat(unknown.lost()).isFalse();
        assertThat(unknown.unknownPartitions()).isOne();
        assertThat(unknown.problem()).contains("unknown, because node-2 did not respond");

        cluster.silent.clear();
        cluster.files.clear();
        Entry lost = list(Optional.empty()).entries().getFirst();
        assertThat(lost.lost()).isTrue();
        assertThat(lost.problem()).contains("node-1, node-2", "No record can be brought back");
        KeptTopic entry = cluster.image().kept().topic(id).orElseThrow();
        assertThat(cluster.service.survey(entry).join().problem()).isEqualTo(lost.problem());
    }

    @Test
    void pagesContainEveryVisibleEntryOnceWithItsWholeSize() {
        List<TopicId> visible = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            visible.add(cluster.deleted("a" + i, 1, 2 + i % 2));
            visible.add(cluster.setAside("a" + i, Kind.UNKNOWN, 2, 3));
            cluster.deleted("hidden" + i, 3);
        }
        caller = new FakeCaller((_, _, name) -> name.startsWith("a"));

        List<Entry> entries = new ArrayList<>();
        Optional<TopicId> after = Optional.empty();
        do {
            ListDeletedTopics.Response page = list(after);
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(ListDeletedTopics.MAX_ENTRIES);
            entries.addAll(page.entries());
            after = page.next();
        } while (after.isPresent());

        assertThat(entries).extracting(Entry::topicId).containsExactlyInAnyOrderElementsOf(visible);
        assertThat(entries).extracting(Entry::localBytes).containsOnly(200L);
    }

    @Test
    void aListReadsEachDeletedTopicOnceAndFewPartitionsForEachPage() {
        List<TopicId> all = new ArrayList<>();
        int partitions = Listing.PAGE_PARTITIONS / 2;
        for (int i = 0; i < 5; i++) {
            TopicId id = cluster.create("wide" + i, Collections.nCopies(partitions, List.of(1)));
            cluster.apply(new MetadataCommand.DeleteTopic("wide" + i, id));
            cluster.keep(id, "wide" + i, Kind.DELETED, 1);
            all.add(id);
            all.add(cluster.setAside("aside" + i, Kind.UNKNOWN, 2));
        }

        List<Entry> entries = new ArrayList<>();
        Optional<TopicId> after = Optional.empty();
        do {
            ListDeletedTopics.Response page = list(after);
            entries.addAll(page.entries());
            after = page.next();
        } while (after.isPresent());

        assertThat(entries).extracting(Entry::topicId).containsExactlyInAnyOrderElementsOf(all);
        assertThat(entries).extracting(Entry::localBytes).containsOnly(100L);
        // Each of the three brokers gets three pages.
        assertThat(cluster.overviews)
                .extracting(Set::size)
                .containsExactly(2, 2, 2, 2, 2, 2, 1, 1, 1);
    }

    @Test
    void aListForAnUnknownNameReadsNoDeletedTopic() {
        cluster.deleted("orders", 1);
        var request = new ListDeletedTopics.Request(Optional.of("other"), Optional.empty(), false);

        assertThat(Brokers.await(cluster.service.list(request, caller)).entries()).isEmpty();
        assertThat(cluster.overviews).containsExactly(Set.of(), Set.of(), Set.of());
    }

    @Test
    void anOfflineReplicaIsNoReasonForAWarningIfAnInSyncLogRemains() {
        TopicId id = cluster.deleted("orders", 1, 2, 3);
        cluster.silent.add(3);

        UndeleteTopic.Response plan = plan("orders");
        assertThat(plan.warnings()).isEmpty();
        assertThat(cluster.prepared).isEmpty();
        assertThat(caller.audit()).isEmpty();
        UndeleteTopic.Response result = undelete(plan, List.of());

        assertThat(cluster.prepared).containsExactly(1, 2);
        assertThat(result.waitingFor()).singleElement().asString().contains("node-1, node-2");
        assertThat(caller.audit()).containsExactly("undelete orders (ID " + id + "): topic orders");
    }

    @Test
    void aLossThatThePlanDidNotStateRejectsTheUndeletion() {
        cluster.deleted("orders", 2);
        cluster.silent.add(2);
        UndeleteTopic.Response unknown = plan("orders");
        assertThat(unknown.warnings()).singleElement().asString().contains("node-2", "unknown");
        cluster.silent.clear();
        cluster.files.clear();

        assertFails(
                ErrorCode.POLICY_VIOLATION,
                "from offset 0 on may be missing",
                () -> undelete(unknown, unknown.warnings()));

        assertThat(cluster.image().topicsByName()).isEmpty();
        UndeleteTopic.Response lossy = plan("orders");
        assertThat(undelete(lossy, lossy.warnings()).done()).isTrue();
    }

    @Test
    void theRequestCanBeRepeatedAfterAHolderOrTheControllerHasFailed() {
        cluster.deleted("orders", 1, 2);
        cluster.create("orders", 1);
        UndeleteTopic.Response plan = plan("orders");

        cluster.failingToPrepare.add(2);
        assertFails(ErrorCode.BROKER_NOT_AVAILABLE, "node-2", () -> undelete(plan, List.of()));
        assertThat(cluster.image().topicsByName()).containsOnlyKeys("orders");
        cluster.failingToPrepare.clear();
        cluster.losesResults = true;
        assertFails(ErrorCode.REQUEST_TIMED_OUT, "unknown", () -> undelete(plan, List.of()));

        assertThat(undelete(plan, List.of()).done()).isTrue();
        assertThat(plan("orders"))
                .extracting(UndeleteTopic.Response::done, UndeleteTopic.Response::newName)
                .containsExactly(true, "orders-undeleted");
        assertThat(caller.audit()).singleElement().asString().contains("(outcome unknown)");
        assertFails(
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "already undeleted as 'orders-undeleted'",
                () -> planAs("orders", "other"));
    }

    @Test
    void truncatedRecordsComeBackWithAWarningAndUnderAFreeName() {
        TopicId id = cluster.setAside("orders", Kind.TRUNCATED, 2);
        cluster.create("orders-undeleted", 1);

        UndeleteTopic.Response plan = plan("orders");

        assertThat(plan.warnings())
                .singleElement()
                .asString()
                .contains("never have been committed");
        assertFails(ErrorCode.INVALID_TOPIC, "another name", () -> planAs("orders", "orders"));
        undelete(plan, plan.warnings());
        assertThat(cluster.image().topic(id).orElseThrow().name()).isEqualTo("orders-undeleted-2");
        assertThat(list(Optional.empty()).entries()).isEmpty();
    }

    @Test
    void aDefaultNameFitsTheLimitOfNames() {
        String name = "n".repeat(249);
        cluster.deleted(name, 1);
        cluster.create(name, 1);

        assertThat(plan(name).newName()).hasSize(249).endsWith("-undeleted");
    }

    @Test
    void theChecksOfACreationApplyAlreadyToThePlan() {
        cluster.deleted("orders", 1);
        cluster.setAside("__consumer_offsets", Kind.UNKNOWN, 1);

        assertFails(ErrorCode.INVALID_TOPIC, "invalid character", () -> planAs("orders", "a/b"));
        assertFails(
                ErrorCode.INVALID_TOPIC, "internal", () -> planAs("orders", "__consumer_offsets"));
        assertFails(ErrorCode.INVALID_TOPIC, "another name", () -> planAs("orders", "_schemas"));
        assertThat(plan("__consumer_offsets").newName()).isEqualTo("__consumer_offsets-undeleted");
        cluster.admission =
                (_, _, _) ->
                        Optional.of(new CommandResult.Refused(ErrorCode.POLICY_VIOLATION, "full"));
        assertFails(ErrorCode.POLICY_VIOLATION, "full", () -> plan("orders"));
    }

    @Test
    void aNameThatTheBrokerChoosesNeedsThePermissionToCreateIt() {
        cluster.deleted("orders", 1);
        cluster.create("orders", 1);
        cluster.create("orders-undeleted", 1);
        caller = new FakeCaller((_, _, name) -> name.equals("orders"));

        assertFails(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                "CREATE topic orders-undeleted;",
                () -> plan("orders"));
    }

    @Test
    void anIdGivesNoAccessToTheDataOfAnotherName() {
        TopicId deleted = cluster.deleted("salaries", 1);
        TopicId setAside = cluster.setAside("salaries", Kind.UNKNOWN, 2);
        caller = new FakeCaller((_, _, name) -> name.equals("mine"));

        for (TopicId id : List.of(deleted, setAside)) {
            UndeleteTopic.Response forged =
                    new UndeleteTopic.Response("mine", id, "mine", 1, false, List.of(), List.of());
            assertFails(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "no data of topic 'mine'",
                    () -> undelete(forged, List.of()));
            discard("mine", id, false);
            discard("mine", id, true);
        }

        assertThat(cluster.image().kept().topics()).containsOnlyKeys(deleted);
        assertThat(cluster.files).hasSize(2);
        assertThat(caller.audit()).isEmpty();
    }

    @Test
    void aDiscardIsAuditedOnceAndReportsWhoHasNotConfirmedIt() {
        TopicId id = cluster.deleted("orders", 1);

        discard("orders", id, false);
        DiscardDeletedTopics.Response repeated = discard("orders", id, false);

        assertThat(repeated.pending())
                .containsExactly(
                        new ListDeletedTopics.Discard(
                                "orders", id, List.of("node-1", "node-2", "node-3"), false));
        assertThat(list(Optional.empty()).discards()).isEqualTo(repeated.pending());
        assertThat(caller.audit())
                .containsExactly("discard kept data (ID " + id + "): topic orders");
        caller = new FakeCaller((_, _, name) -> name.equals("mine"));
        assertThat(list(Optional.empty()).discards()).isEmpty();
        assertThat(discard("mine", id, false).pending()).isEmpty();
    }

    @Test
    void thePermissionForAFormerNameDoesNotDiscardTheRetentionEntryOfARenamedTopic() {
        TopicId id = cluster.create("old", 1);
        cluster.apply(
                new MetadataCommand.SetTopicConfigs(
                        "old", List.of(new ConfigEdit.Put("retention.ms", "7"))));
        cluster.apply(new MetadataCommand.DeleteTopic("old", id));
        cluster.keep(id, "old", Kind.DELETED, 1);
        undelete(
                new UndeleteTopic.Response("old", id, "new", 1, false, List.of(), List.of()),
                List.of());
        cluster.apply(new MetadataCommand.DeleteTopic("new", id));
        caller =
                new FakeCaller(
                        (action, _, name) -> action == Operation.DELETE && name.equals("old"));

        assertFails(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED, "DELETE", () -> discard("new", id, false));
        discard("old", cluster.image().kept().retentionOf(id).orElseThrow().id(), false);

        assertThat(cluster.image().kept().topics()).hasSize(2);
    }

    @Test
    void aFailedCopyUndeletesNothingAndCanBeRepeated() {
        TopicId source = cluster.create("orders", 1);
        cluster.apply(
                new MetadataCommand.SetTopicConfigs(
                        "orders", List.of(new ConfigEdit.Put("retention.ms", "7"))));
        TopicId id = cluster.image().kept().retentionOf(source).orElseThrow().id();
        cluster.keep(id, "orders", Kind.RETENTION, 1);
        cluster.files.add(
                new KeptReplica(2, id, "orders", 0, Kind.RETENTION, 10, 15, 15, true, 0, 50));
        UndeleteTopic.Response plan = plan("orders");
        assertThat(plan.warnings()).noneMatch(each -> each.contains("do not come back"));

        cluster.failingToCopy = true;
        assertFails(
                ErrorCode.BROKER_NOT_AVAILABLE,
                "the source has stopped",
                () -> undelete(plan, plan.warnings()));
        assertThat(cluster.image().topic(id)).isEmpty();

        cluster.failingToCopy = false;
        undelete(plan, plan.warnings());
        assertThat(cluster.copied).containsExactly(new ReturnPlan.Copy(0, 2, 1, 0, 10));
        assertThat(cluster.prepared).containsExactly(2);
    }

    @Test
    void aTopicThatHasComeBackIsNotReportedAsDiscarded() {
        TopicId id = cluster.deleted("orders", 1);
        undelete(plan("orders"), List.of());

        assertFails(
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "has been undeleted",
                () -> discard("orders", id, false));
    }

    @Test
    void setAsideDataIsDiscardedOnlyOnRequestAndOnlyWhereABrokerResponds() {
        TopicId id = cluster.setAside("orders", Kind.UNKNOWN, 1, 2, 3);
        cluster.silent.add(3);

        discard("orders", id, false);
        assertThat(cluster.files).hasSize(3);

        assertThat(discard("orders", id, true).unreachable()).containsExactly("node-3");
        assertThat(cluster.files).singleElement().matches(log -> log.brokerId() == 3);
        assertThat(caller.audit()).hasSize(1);
    }

    @Test
    void reclaimingANameNeedsDeleteOnItAndAnAcceptedWarningAndCanBeRepeated() {
        cluster = new KeepingCluster(MetadataLevel.RECLAIMED_NAMES);
        TopicId id = cluster.deleted("orders", 1);
        TopicId stray = cluster.create("orders", 2);
        FakeCaller owner = caller;
        caller = new FakeCaller((operation, _, _) -> operation != Operation.DELETE);
        assertFails(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "DELETE", () -> reclaim(List.of(), true));
        caller = owner;
        assertFails(
                ErrorCode.POLICY_VIOLATION, "orders-displaced", () -> reclaim(List.of(), false));

        reclaim(reclaim(List.of(), true).warnings(), false);

        assertThat(reclaim(List.of(), false).topicId()).isEqualTo(id);
        assertThat(plan("orders").topicId()).isEqualTo(id);
        assertThat(cluster.image().topicNames())
                .isEqualTo(Map.of(id, "orders", stray, "orders-displaced"));
    }

    private UndeleteTopic.Response reclaim(List<String> accepted, boolean dryRun) {
        return send(
                new UndeleteTopic.Request(
                        "orders", Optional.empty(), Optional.empty(), accepted, dryRun, true));
    }

    private ListDeletedTopics.Response list(Optional<TopicId> after) {
        return Brokers.await(
                cluster.service.list(
                        new ListDeletedTopics.Request(Optional.empty(), after, false), caller));
    }

    private UndeleteTopic.Response plan(String topic) {
        return send(
                new UndeleteTopic.Request(
                        topic, Optional.empty(), Optional.empty(), List.of(), true));
    }

    private UndeleteTopic.Response planAs(String topic, String name) {
        return send(
                new UndeleteTopic.Request(
                        topic, Optional.empty(), Optional.of(name), List.of(), true));
    }

    private UndeleteTopic.Response undelete(UndeleteTopic.Response plan, List<String> accepted) {
        return send(
                new UndeleteTopic.Request(
                        plan.topic(),
                        Optional.of(plan.topicId()),
                        Optional.of(plan.newName()),
                        accepted,
                        false));
    }

    private UndeleteTopic.Response send(UndeleteTopic.Request request) {
        return Brokers.await(cluster.service.undelete(request, caller));
    }

    private DiscardDeletedTopics.Response discard(String topic, TopicId id, boolean setAside) {
        return Brokers.await(
                cluster.service.discard(
                        new DiscardDeletedTopics.Request(
                                List.of(new DiscardDeletedTopics.Entry(topic, id, setAside))),
                        caller));
    }

    private static void assertFails(ErrorCode code, String message, ThrowingCallable request) {
        assertThatThrownBy(request)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        MlogException.class, error -> assertThat(error.code()).isEqualTo(code));
    }
}
