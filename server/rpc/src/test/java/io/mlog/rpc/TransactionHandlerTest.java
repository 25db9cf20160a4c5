package io.mlog.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.services.security.Caller;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionHandlerTest {
    @Test
    void aListEndsAfterAFewMegabytes() {
        Transaction large =
                new Transaction(
                        "x".repeat(30_000),
                        7,
                        (short) 0,
                        1,
                        TransactionState.EMPTY,
                        List.of(),
                        -1,
                        0,
                        TransactionVersion.V1,
                        7,
                        (short) -1,
                        -1);

        assertThat(
                        TransactionHandler.fitting(
                                Collections.nCopies(1_000, large), "node-1", Caller.UNRESTRICTED))
                .hasSizeBetween(100, 200);
    }
}
