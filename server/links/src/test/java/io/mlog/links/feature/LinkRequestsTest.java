package io.mlog.links.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeLinks;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Repeated requests and a full queue. */
final class LinkRequestsTest {
    private static final DescribeLinks.Response NONE = new DescribeLinks.Response(List.of());

    @Test
    void aRepeatedRequestRunsAgainOnlyAfterTheFirstHasEnded() {
        List<Runnable> queued = new ArrayList<>();
        LinkRequests requests = requests(queued::add);
        var first = describe(requests, "old");
        var repeated = describe(requests, "old");
        var other = describe(requests, "other");
        assertThat(queued).hasSize(2);

        queued.removeFirst().run();
        assertThat(first).isCompletedWithValue(NONE);
        assertThat(repeated).isCompletedWithValue(NONE);
        assertThat(other).isNotDone();
        assertThat(describe(requests, "old")).isNotDone();
    }

    @Test
    void aFullQueueIsARetriableError() {
        LinkRequests requests =
                requests(_ -> {
                    throw new RejectedExecutionException();
                });
        assertThat(describe(requests, "old").exceptionNow())
                .isInstanceOfSatisfying(
                        MlogException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
    }

    private static CompletableFuture<DescribeLinks.Response> describe(
            LinkRequests requests, String name) {
        return requests.serve(new DescribeLinks.Request(Optional.of(name)), Caller.UNRESTRICTED);
    }

    private static LinkRequests requests(Executor executor) {
        LinkRequests requests = new LinkRequests(executor);
        requests.on(DescribeLinks.Request.class, _ -> NONE);
        return requests;
    }
}
