package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.disk.StorageLostException;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetadataLossTest {
    private static final QuorumLeadership NOBODY = new QuorumLeadership(3, Optional.empty(), false);

    private final List<Throwable> fatal = new ArrayList<>();
    private CompletableFuture<Long> caughtUp = CompletableFuture.completedFuture(1L);
    private final MetadataLoss loss =
            new MetadataLoss(() -> caughtUp, Path.of("/srv/mlog/raft"), fatal::add);

    private void fails(ErrorCode code) {
        caughtUp = CompletableFuture.failedFuture(new MlogException(code, "as the log says"));
        loss.leadershipChanged(NOBODY);
    }

    @Test
    void aLogThatCannotBeWrittenEndsTheBroker() {
        fails(ErrorCode.STORAGE_ERROR);

        assertThat(fatal)
                .singleElement()
                .isInstanceOf(StorageLostException.class)
                .extracting(Throwable::getMessage)
                .asString()
                .contains("/srv/mlog/raft", "as the log says");
    }

    @Test
    void aFullDiskOrAQuorumWithoutALeaderPasses() {
        fails(ErrorCode.DISK_FULL);
        fails(ErrorCode.NOT_CONTROLLER);
        fails(ErrorCode.REQUEST_TIMED_OUT);

        assertThat(fatal).isEmpty();
    }

    @Test
    void nobodyAsksTheLogWhileThereIsALeader() {
        caughtUp = CompletableFuture.failedFuture(new MlogException(ErrorCode.STORAGE_ERROR, ""));
        loss.leadershipChanged(
                new QuorumLeadership(3, Optional.of(new PeerId("node-2", "disk")), false));

        assertThat(fatal).isEmpty();
    }
}
