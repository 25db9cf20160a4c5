package io.mlog.partitions;

import static io.mlog.partitions.PartitionFixture.FIRST;
import static io.mlog.partitions.PartitionFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.security.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorizedBatchesTest {
    @Test
    void aBatchIsSentAgainIfTheLogHasGrownSinceItsCheck(@TempDir Path folder) throws IOException {
        try (var fixture = new PartitionFixture(folder, Durability.OS)) {
            CompletableFuture<Long> checkedAt = new CompletableFuture<>();
            fixture.records.validateBy(new ValidatedBatchesTest());
            fixture.records.authorizeBy((_, _, _) -> checkedAt);
            var part = new ProduceCommand.PartitionBatches(FIRST, batch("a"), 1);
            fixture.records.produce(
                    new ProduceCommand(
                            Acks.ALL,
                            5000,
                            List.of(part),
                            null,
                            new Mirror("User:ann", FIRST.topic(), true)),
                    fixture.produced::addAll);

            fixture.produce(Acks.ALL, FIRST, "b");
            checkedAt.complete(0L);

            assertThat(fixture.produced)
                    .extracting(PartitionProduced::error)
                    .containsExactly(ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS);
            assertThat(fixture.partition(FIRST).log().logEndOffset()).isEqualTo(1);
        }
    }

    /** Has no ACL that names the registry's topic. */
    private record Mirror(String principal, String schemasTopic, boolean isGrantedSomeTopic)
            implements Caller {
        @Override
        public boolean isGranted(Operation operation, ResourceType type, String name) {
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
}
