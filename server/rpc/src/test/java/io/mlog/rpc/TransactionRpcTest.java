package io.mlog.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.protocol.AbortTransaction;
import io.mlog.protocol.DescribeTransaction;
import io.mlog.protocol.ErrorResponse;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TransactionRpcTest {
    @Test
    void askingAboutAnIdDoesNotStartACoordinator() throws Exception {
        try (RpcFixture rpc = RpcFixture.serving()) {
            assertThat(
                            List.of(
                                    rpc.call(new DescribeTransaction.Request("till")),
                                    rpc.call(
                                            new AbortTransaction.Request(
                                                    "till", OptionalLong.empty()))))
                    .extracting(each -> ((ErrorResponse) each).code())
                    .containsOnly(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        }
    }
}
