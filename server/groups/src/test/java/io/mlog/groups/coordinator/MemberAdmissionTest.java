package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members beyond the memory limit are rejected, and the existing ones continue. */
class MemberAdmissionTest {
    private static final short REJECTED = Errors.GROUP_MAX_SIZE_REACHED.code();
    private static final int MOST_ATTEMPTS = 2_000;

    private final MemoryBudget budget = new MemoryBudget(4 << 20);
    private final GroupsBroker broker =
            new GroupsBroker(new MemoryLogs(), GroupsConfig.DEFAULTS, budget);
    private final TopicId orders = broker.topic("orders", 4);

    @BeforeEach
    void lead() {
        broker.lead(1);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void classicMembersThatOnlyAskForAnIdAreLimitedUntilTheirSessionsEnd() {
        int attempts = 0;
        while (attempts < MOST_ATTEMPTS && joinError("flooded") != REJECTED) {
            attempts++;
        }

        assertThat(attempts).isBetween(10, MOST_ATTEMPTS - 1);
        assertThat(budget.isAbove(MemoryKind.GROUPS, 1)).isFalse();

        broker.time.advance(ClassicMember.SESSION_TIMEOUT_MS + 2_000);
        assertThat(joinError("flooded")).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
    }

    private short joinError(String group) {
        return GroupsBroker.await(new ClassicMember(broker, group).join()).errorCode();
    }

    @Test
    void theGroupsAndMembersOfOneUserLeaveRoomForAnother() {
        try (GroupsBroker larger =
                new GroupsBroker(
                        new MemoryLogs(), GroupsConfig.DEFAULTS, new MemoryBudget(16 << 20))) {
            TopicId topic = larger.topic("orders", 4);
            larger.lead(1);
            Iterator<String> groups =
                    IntStream.range(0, 100_000)
                            .mapToObj(i -> "g" + i)
                            .filter(name -> OffsetsTopic.partitionFor(name) == 0)
                            .iterator();
            larger.caller = new GroupCaller("app", "10.0.0.7", FakeCaller.user("ann"));
            String flooded = groups.next();
            String error = null;
            for (int i = 0; error == null && i < MOST_ATTEMPTS; i++) {
                error =
                        new ConsumerMember(larger, flooded, "m" + i, topic)
                                .heartbeat()
                                .errorMessage();
            }
            assertThat(error).contains("User:ann has reached its part");
            while (GroupsBroker.refusal(larger.commit(groups.next(), "orders", 0, 1))
                    == ErrorCode.NONE) {
                assertThat(groups).hasNext();
            }

            larger.caller = new GroupCaller("app", "10.0.0.7", FakeCaller.user("bob"));
            for (int i = 0; i < 20; i++) {
                String group = groups.next();
                GroupsBroker.await(larger.commit(group, "orders", 0, 1));
                ConsumerMember member = new ConsumerMember(larger, group, "a", topic);
                assertThat(member.heartbeat().errorMessage()).isNull();
                member.leave();
                GroupsBroker.await(larger.groups.delete(group));
            }
        }
    }

    @Test
    void aConsumerBeyondTheLimitIsToldTheSettingAndAMemberCanStillRestart() {
        ConsumerMember first = new ConsumerMember(broker, "wide", "first", orders);
        first.heartbeat();
        ConsumerGroupHeartbeatResponseData last;
        int members = 0;
        do {
            last = new ConsumerMember(broker, "wide", "m" + members++, orders).heartbeat();
        } while (last.errorCode() == 0 && members < MOST_ATTEMPTS);

        assertThat(last.errorCode()).isEqualTo(REJECTED);
        assertThat(last.errorMessage()).contains("memory limit", "MLOG_HEAP");
        assertThat(budget.isAbove(MemoryKind.GROUPS, 1)).isFalse();
        assertThat(first.heartbeat().errorCode()).isZero();
        assertThat(first.leave()).isEqualTo(Errors.NONE);
        assertThat(new ConsumerMember(broker, "wide", "again", orders).heartbeat().errorCode())
                .isZero();
    }
}
