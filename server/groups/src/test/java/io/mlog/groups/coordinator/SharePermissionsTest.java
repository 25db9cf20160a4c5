package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.ShareOffsetsTest.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests about share groups need the same permissions as in Kafka. */
final class SharePermissionsTest {
    private static final short GROUP_DENIED = Errors.GROUP_AUTHORIZATION_FAILED.code();
    private static final short TOPIC_DENIED = Errors.TOPIC_AUTHORIZATION_FAILED.code();

    private final GroupsBroker broker = GroupsBroker.leading();
    private final ShareMember member = new ShareMember(broker, "work", "a", "orders");

    @AfterEach
    void close() {
        broker.close();
    }

    /** Has exactly these permissions, such as {@code READ work}. */
    private record Granted(Set<String> permissions) implements Caller {
        @Override
        public String principal() {
            return "User:alice";
        }

        @Override
        public boolean isGranted(Operation operation, ResourceType type, String name) {
            return type == (name.equals("work") ? ResourceType.GROUP : ResourceType.TOPIC)
                    && permissions.contains(operation.name() + " " + name);
        }

        @Override
        public boolean isGrantedSomeTopic() {
            return false;
        }

        @Override
        public boolean isOnTrial(Operation operation) {
            return false;
        }

        @Override
        public void refused(Operation operation, ResourceType type, String name) {}

        @Override
        public void changed(String what, String onWhat) {}
    }

    private ShareAdmin with(String... permissions) {
        return new ShareAdmin(broker, new Granted(Set.of(permissions)));
    }

    @Test
    void heartbeatReadsTheGroupAndDescribesTheTopics() {
        assertThat(member.through(with("DESCRIBE orders")).heartbeat().errorCode())
                .isEqualTo(GROUP_DENIED);
        assertThat(member.through(with("READ work")).heartbeat().errorCode())
                .isEqualTo(TOPIC_DENIED);
        member.through(with("READ work", "DESCRIBE orders")).awaitPartitions(4);
    }

    @Test
    void descriptionNeedsTheGroupAndItsAssignedTopics() {
        member.awaitPartitions(4);
        assertThat(with("DESCRIBE orders").describe("work").errorCode()).isEqualTo(GROUP_DENIED);
        assertThat(with("DESCRIBE work").describe("work").errorCode()).isEqualTo(TOPIC_DENIED);
        assertThat(with("DESCRIBE work").describe("work").members()).isEmpty();
        assertThat(with("DESCRIBE work", "DESCRIBE orders").describe("work").authorizedOperations())
                .isEqualTo(1 << AclOperation.DESCRIBE.code());
    }

    @Test
    void offsetsOfOtherTopicsAreLeftOutOrDenied() {
        broker.topic("secret", 1);
        member.subscribe("orders", "secret").awaitPartitions(5);
        broker.shares.consumeTo(60);
        ShareAdmin alice = with("DESCRIBE work", "DESCRIBE orders");

        assertThat(with("DESCRIBE orders").offsets("work").errorCode()).isEqualTo(GROUP_DENIED);
        assertThat(alice.offsets("work").topics())
                .extracting(topic -> topic.topicName())
                .containsExactly("orders");
        assertThat(alice.offsets("work", "orders", "secret").topics())
                .flatExtracting(topic -> topic.partitions())
                .extracting(each -> each.errorCode(), each -> each.startOffset())
                .containsExactly(tuple((short) 0, 60L), tuple(TOPIC_DENIED, -1L));
    }

    @Test
    void resetReadsTheGroupAndTheTopic() {
        assertThat(error(with("READ orders").alter("work", "orders", 0, 5)).code())
                .isEqualTo(GROUP_DENIED);
        ShareAdmin withoutTopic = with("READ work", "DESCRIBE orders");
        assertThat(error(withoutTopic.alter("work", "orders", 0, 5)).code())
                .isEqualTo(TOPIC_DENIED);
        assertThat(error(withoutTopic.alter("work", "missing", 0, 5)).code())
                .isEqualTo(TOPIC_DENIED);
        assertThat(broker.shares.states).isEmpty();

        assertThat(error(with("READ work", "READ orders").alter("work", "orders", 0, 5)))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void deletionOfOffsetsDeletesInTheGroupAndReadsTheTopic() {
        member.awaitPartitions(4).leave();
        assertThat(with("READ work", "READ orders").deleteOffsets("work", "orders").errorCode())
                .isEqualTo(GROUP_DENIED);
        assertThat(
                        with("DELETE work")
                                .deleteOffsets("work", "orders")
                                .responses()
                                .getFirst()
                                .errorCode())
                .isEqualTo(TOPIC_DENIED);
        assertThat(broker.shares.states).hasSize(4);

        with("DELETE work", "READ orders").deleteOffsets("work", "orders");
        assertThat(broker.shares.states).isEmpty();
    }
}
