package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.coordinator.FakeCreation.Asked;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupListing;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Kafka Streams applications with {@code group.protocol=streams} (KIP-1071). */
final class StreamsGroupTest {
    private static final byte MISSING_SOURCE_TOPICS = 1;
    private static final byte MISSING_INTERNAL_TOPICS = 3;
    private static final byte ASSIGNMENT_DELAYED = 5;

    /** The defaults, but that the first assignment does not wait for more threads. */
    private static final GroupsConfig AT_ONCE =
            new GroupsConfig(6_000, 1_800_000, 0, 0, 45_000, 1_000, 1_000, 4_096, 60, 5_000, 2);

    private final GroupsBroker broker = GroupsBroker.leading(AT_ONCE);
    private final StreamsMember member = new StreamsMember(broker, "app", "a");

    @AfterEach
    void close() {
        broker.close();
    }

    private static List<Byte> codes(StreamsGroupHeartbeatResponseData answer) {
        return answer.status().stream().map(status -> status.statusCode()).toList();
    }

    /** Heartbeats until the coordinator, which hears of topics by and by, tells these statuses. */
    private void awaitCodes(Byte... expected) {
        while (!codes(member.heartbeat()).equals(List.of(expected))) {
            LockSupport.parkNanos(1_000_000);
            broker.time.advance(1_000); // two assignments are 900 ms apart
        }
    }

    /** The application has everything that it needs, and its tasks. */
    private void begin() {
        member.heartbeat();
        broker.creation.create();
        awaitCodes();
    }

    /** What it is told of a status. */
    private static String detail(StreamsGroupHeartbeatResponseData answer, byte code) {
        return answer.status().stream()
                .filter(status -> status.statusCode() == code)
                .map(status -> status.statusDetail())
                .findFirst()
                .orElse("");
    }

    @Test
    void tasksComeWithTheHeartbeatAfterTheTopicsWereCreated() {
        StreamsGroupHeartbeatResponseData first = member.heartbeat();
        assertThat(codes(first)).containsExactly(MISSING_INTERNAL_TOPICS);
        assertThat(first.heartbeatIntervalMs()).isEqualTo(1_000);
        assertThat(member.tasks()).isEmpty();
        broker.creation.create();
        awaitCodes();
        assertThat(member.tasks())
                .containsExactly("0_0", "0_1", "0_2", "0_3", "1_0", "1_1", "1_2", "1_3");
    }

    @Test
    void internalTopicsAreCreatedAsTheApplicationWantsThemAndInItsName() {
        member.heartbeat();
        List<Asked> asked = broker.creation.taken();
        assertThat(asked).extracting(Asked::client).containsOnly(GroupsBroker.CALLER);
        assertThat(asked)
                .extracting(each -> each.topic().name())
                .containsExactly(StreamsMember.CHANGELOG, StreamsMember.REPARTITION);
        assertThat(asked.getFirst().topic().partitions()).isEqualTo(4);
        assertThat(asked.getFirst().topic().replicas()).isEqualTo(2);
        assertThat(asked.getFirst().topic().configs())
                .isEqualTo(Map.of("cleanup.policy", "compact"));
        assertThat(asked.getLast().topic().replicas()).isEqualTo(-1);
    }

    @Test
    void heartbeatsDoNotAskAgainForTopicsThatAreBeingCreated() {
        member.heartbeat();
        assertThat(broker.creation.taken()).hasSize(2);
        for (int beat = 0; beat < 5; beat++) {
            broker.time.advance(1_000);
            assertThat(codes(member.heartbeat())).containsExactly(MISSING_INTERNAL_TOPICS);
        }
        assertThat(broker.creation.taken()).isEmpty();
    }

    @Test
    void topicThatExistsAlreadyIsNoFailure() {
        member.heartbeat();
        for (Asked each : broker.creation.taken()) {
            each.answer()
                    .completeExceptionally(
                            new MlogException(ErrorCode.TOPIC_ALREADY_EXISTS, "it is there"));
        }
        assertThat(detail(member.heartbeat(), MISSING_INTERNAL_TOPICS))
                .isNotEmpty()
                .doesNotContain("it is there");
    }

    @Test
    void reasonOfAFailedCreationIsToldUntilAnotherAttemptSucceeds() {
        member.heartbeat();
        for (Asked each : broker.creation.taken()) {
            each.answer()
                    .completeExceptionally(
                            new MlogException(
                                    ErrorCode.INVALID_REPLICATION_FACTOR, "there is 1 broker"));
        }
        for (int beat = 0; beat < 2; beat++) {
            assertThat(detail(member.heartbeat(), MISSING_INTERNAL_TOPICS))
                    .contains(
                            StreamsMember.CHANGELOG + " cannot be created: there is 1 broker",
                            StreamsMember.REPARTITION + " cannot be created: there is 1 broker");
            assertThat(broker.creation.taken()).as("asked again at once").isEmpty();
            broker.time.advance(1_000);
        }
        assertThat(detail(member.heartbeat(), MISSING_INTERNAL_TOPICS))
                .contains("cannot be created");
        broker.creation.create();
        awaitCodes();
        assertThat(member.tasks()).hasSize(8);
        assertThat(broker.groups.journal("app"))
                .filteredOn(event -> event.kind() == GroupEvent.Kind.NOT_READY)
                .singleElement()
                .extracting(GroupEvent::what)
                .asString()
                .startsWith("the application is not ready: Internal topics are missing: ")
                .contains("there is 1 broker");
    }

    /** The client gives up two intervals after it has heard of missing source topics. */
    @Test
    void missingSourceTopicsAreToldAsMissingOnlyAfterEightOfTenSeconds() {
        broker.dropTopic("orders");
        awaitCodes(ASSIGNMENT_DELAYED);
        for (int second = 0; second < 8; second++) {
            StreamsGroupHeartbeatResponseData answer = member.heartbeat();
            assertThat(codes(answer)).as("after %d s", second).containsExactly(ASSIGNMENT_DELAYED);
            assertThat(detail(answer, ASSIGNMENT_DELAYED)).contains("orders");
            broker.time.advance(1_000);
        }
        assertThat(codes(member.heartbeat())).containsExactly(MISSING_SOURCE_TOPICS);
        StreamsMember later = new StreamsMember(broker, "app", "b");
        assertThat(codes(later.heartbeat())).containsExactly(ASSIGNMENT_DELAYED);
    }

    @Test
    void applicationThatStartedBeforeItsSourceTopicsGoesOn() {
        broker.dropTopic("orders");
        awaitCodes(ASSIGNMENT_DELAYED);
        broker.time.advance(5_000);
        member.heartbeat();
        broker.topic("orders", 4);
        awaitCodes(MISSING_INTERNAL_TOPICS);
        broker.creation.create();
        awaitCodes();
        assertThat(member.tasks()).hasSize(8);
        broker.dropTopic("orders");
        broker.time.advance(4_000);
        awaitCodes(ASSIGNMENT_DELAYED);
    }

    @Test
    void topologiesWithTheBrokersOwnTopicsOrInvalidNamesAreRefused() {
        List<String> refused =
                List.of("__consumer_offsets", "__transaction_state", "a b", "..", "x".repeat(250));
        for (String name : refused) {
            for (Subtopology part :
                    List.of(
                            new Subtopology().setSourceTopics(List.of(name)),
                            new Subtopology().setRepartitionSinkTopics(List.of(name)),
                            new Subtopology()
                                    .setRepartitionSourceTopics(
                                            List.of(StreamsMember.changelog(name))),
                            new Subtopology()
                                    .setStateChangelogTopics(
                                            List.of(StreamsMember.changelog(name))))) {
                StreamsGroupHeartbeatResponseData answer =
                        member.heartbeat(
                                new Topology()
                                        .setSubtopologies(List.of(part.setSubtopologyId("0"))));
                assertThat(Errors.forCode(answer.errorCode()))
                        .as("%s", part)
                        .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
                assertThat(answer.errorMessage()).isNotBlank();
            }
        }
        assertThat(GroupsBroker.await(broker.groups.list())).isEmpty();
        assertThat(broker.creation.taken()).isEmpty();
    }

    /** In Kafka's hash table many with equal hashes would hold the coordinator up. */
    @Test
    void topicsWithVeryManyConfigsAreRefused() {
        List<KeyValue> configs =
                IntStream.rangeClosed(0, 64)
                        .mapToObj(each -> new KeyValue().setKey("c" + each).setValue("1"))
                        .toList();
        Topology topology = StreamsMember.topology();
        topology.subtopologies()
                .getLast()
                .stateChangelogTopics()
                .getFirst()
                .setTopicConfigs(configs);
        StreamsGroupHeartbeatResponseData answer = member.heartbeat(topology);
        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
        assertThat(answer.errorMessage())
                .isEqualTo("topic 'app-count-changelog' has 65 configs; the limit is 64");
    }

    @Test
    void threadsShareTheTasksAndEachOneHasOneThread() {
        begin();
        StreamsMember other = new StreamsMember(broker, "app", "b");
        for (int beat = 0; beat < 4; beat++) {
            broker.time.advance(1_000);
            other.heartbeat();
            member.heartbeat();
        }
        assertThat(member.tasks()).hasSize(4).doesNotContainAnyElementsOf(other.tasks());
        assertThat(other.tasks()).hasSize(4);
        assertThat(other.leave()).isEqualTo(Errors.NONE);
        broker.time.advance(1_000);
        member.heartbeat();
        assertThat(member.tasks()).hasSize(8);
    }

    /** Each assignment of its own makes those stop that work already. */
    @Test
    void threadsThatStartTogetherGetTheirTasksInOneAssignment() {
        try (GroupsBroker patient = GroupsBroker.leading()) {
            patient.topic(StreamsMember.REPARTITION, 4);
            patient.topic(StreamsMember.CHANGELOG, 4);
            List<StreamsMember> members =
                    IntStream.range(0, 4)
                            .mapToObj(each -> new StreamsMember(patient, "app", "m" + each))
                            .toList();
            for (StreamsMember each : members) {
                assertThat(codes(each.heartbeat())).contains(ASSIGNMENT_DELAYED);
                patient.time.advance(500);
            }
            patient.time.advance(1_000);
            while (members.stream().anyMatch(each -> each.tasks().size() != 2)) {
                members.forEach(StreamsMember::heartbeat);
            }
            assertThat(patient.groups.journal("app"))
                    .filteredOn(event -> event.kind() == GroupEvent.Kind.REBALANCED)
                    .hasSize(1);
        }
    }

    @Test
    void describedInKafkasWordsAndInOurs() {
        begin();
        StreamsGroupDescribeResponseData told =
                GroupsBroker.await(
                        broker.ask(
                                ApiKeys.STREAMS_GROUP_DESCRIBE,
                                1,
                                new StreamsGroupDescribeRequestData()
                                        .setGroupIds(List.of("app"))
                                        .setIncludeAuthorizedOperations(true),
                                new StreamsGroupDescribeResponseData()));
        assertThat(told.groups().getFirst().groupState()).isEqualTo("Stable");
        assertThat(told.groups().getFirst().topology().subtopologies()).hasSize(2);
        assertThat(told.groups().getFirst().authorizedOperations()).isEqualTo(3400);

        GroupListing listing = new GroupListing("app", "streams", "streams", "Stable");
        assertThat(GroupsBroker.await(broker.groups.list())).containsExactly(listing);
        GroupDescription ours = GroupsBroker.await(broker.groups.describe("app")).orElseThrow();
        assertThat(ours.listing()).isEqualTo(listing);
        assertThat(ours.epoch()).isEqualTo(member.epoch());
        GroupDescription.Member only = ours.members().getFirst();
        assertThat(only.host()).isEqualTo("10.0.0.7");
        assertThat(only.assigned())
                .hasSize(8)
                .contains(
                        new TopicPartition("orders", 3),
                        new TopicPartition(StreamsMember.REPARTITION, 0));
    }

    @Test
    void membersAndAssignmentsAreInTheJournal() {
        begin();
        member.leave();
        GroupsBroker.await(broker.groups.delete("app"));
        assertThat(broker.groups.journal("app"))
                .extracting(event -> event.kind() + ": " + event.what())
                .contains(
                        "JOINED: member a (client app at 10.0.0.7) joined as a thread of process"
                                + " process-a",
                        "LEFT: member a (client app at 10.0.0.7) left")
                .anyMatch(event -> event.startsWith("REBALANCED: new assignment in epoch "))
                .noneMatch(event -> event.startsWith("NOT_READY"))
                .endsWith("DELETED: the group was deleted by an mlog client");
    }
}
