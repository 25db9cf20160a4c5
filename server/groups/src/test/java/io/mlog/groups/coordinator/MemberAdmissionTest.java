package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.model.TopicId;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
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
