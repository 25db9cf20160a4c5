package io.mlog.systemtests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups and offsets against the memory limit of a real process. */
class GroupMemoryTest {
    @TempDir private Path folder;

    @Test
    @Timeout(180)
    void offsetsBeyondTheLimitAreRejectedAndTheAcceptedOnesRestart() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "256m")) {
            broker.start();
            CommitLoad load = LargeOffsetMetadata.run(broker.address(), 54_000);
            assertThat(load.accepted()).isPositive();
            assertThat(load.rejected()).isPositive();

            broker.kill9();
            broker.start();

            try (Admin admin = KafkaClients.admin(broker.address())) {
                assertThat(groups(admin)).hasSize(load.accepted());
            }
            assertThat(LargeOffsetMetadata.run(broker.address(), 50).accepted()).isOne();
        }
    }

    @Test
    @Timeout(180)
    void groupsThatExceedTheHeapOpenAndCanBeReadAndDeleted() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "3g")) {
            broker.start();
            assertThat(LargeOffsetMetadata.run(broker.address(), 54_000).rejected()).isZero();
            broker.kill9();

            broker.environment("MLOG_HEAP", "256m").start();

            try (Admin admin = KafkaClients.admin(broker.address())) {
                List<String> groups = groups(admin);
                assertThat(groups).hasSize(54_000 / CommitLoad.PARTITIONS);
                assertThat(broker.http("/metrics").body())
                        .containsPattern("mlog_groups_unloaded [1-9]");
                assertThat(
                                admin.listConsumerGroupOffsets("large-7")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .hasSize(CommitLoad.PARTITIONS);
                admin.deleteConsumerGroups(groups).all().get();
            }
            assertThat(AbandonedGroups.run(broker.address(), 16).rejected()).isZero();
            broker.kill9();
            broker.start();
            try (Admin admin = KafkaClients.admin(broker.address())) {
                assertThat(groups(admin)).hasSize(16);
            }
        }
    }

    private static List<String> groups(Admin admin) throws Exception {
        return admin.listGroups().all().get().stream().map(GroupListing::groupId).toList();
    }
}
