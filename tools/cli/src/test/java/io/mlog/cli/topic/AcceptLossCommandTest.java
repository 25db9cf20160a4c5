package io.mlog.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AcceptCorruption;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AcceptLossCommandTest {
    @Test
    void aFollowerOfAnOlderReleaseIsSkipped() {
        assertThat(AcceptLossCommand.send("node-2", false, failing(ErrorCode.UNKNOWN_TYPE)))
                .isEmpty();
    }

    @Test
    void aLeaderOfAnOlderReleaseMustBeUpgraded() {
        assertThatThrownBy(() ->
                        AcceptLossCommand.send("node-1", true, failing(ErrorCode.UNKNOWN_TYPE)))
                .hasMessageContainingAll("node-1 runs an older version", "upgrade it");
    }

    @Test
    void anotherErrorOfAFollowerEndsTheCommand() {
        assertThatThrownBy(() ->
                        AcceptLossCommand.send("node-2", false, failing(ErrorCode.STORAGE_ERROR)))
                .hasMessageContaining("the reason");
    }

    private static Supplier<AcceptCorruption.Response> failing(ErrorCode code) {
        return () -> {
            throw new MlogException(code, "the reason");
        };
    }
}
