package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeBroker.Verdict;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Filters offsets 3 to 9 at a scripted leader. */
final class FilteredFetchTest {
    private static final TopicId ID = new TopicId(1, 2);
    private static final List<Search.Span> DONE =
            List.of(new Search.Span(0, 10, 10, OptionalLong.empty()));
    private static final Search.Response OF_RELEASE_0_4_0 =
            new Search.Response(List.of(), DONE, true, false);

    private final Queue<RpcResponse> steps = new ConcurrentLinkedQueue<>();
    @AutoClose private final FakeBroker leader = new FakeBroker(new FakeLogs());
    @AutoClose private final AdminClient client = AdminClient.connect(leader.address().toString());

    FilteredFetchTest() throws IOException {
        leadWith(ID, 0);
    }

    @Test
    void aStepAtACurrentLeaderIsOneRequest() {
        steps.add(new Search.Response(List.of(), DONE, true, false, Optional.of(ID)));

        assertThat(run()).isEqualTo(new FilteredFetch.Found(List.of(), 10, true));
        assertThat(leader.received(Search.Request.class)).hasSize(1);
        assertThat(leader.received(FetchBatch.Request.class)).isEmpty();
    }

    @Test
    void anEarlierReleaseFiltersTooAndSendsNoOtherRecords() {
        steps.add(OF_RELEASE_0_4_0);

        assertThat(run().nextOffset()).isEqualTo(10);
        assertThat(leader.received(FetchBatch.Request.class))
                .map(FetchBatch.Request::offset)
                .containsExactly(10L);
    }

    @Test
    void offsetsThatAnEarlierReleaseSkipsAreReportedAsDeleted() {
        leadWith(ID, 4);
        steps.add(OF_RELEASE_0_4_0);

        assertFails(410, ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aRecreatedTopicIsDetectedWithEitherRelease() {
        TopicId other = new TopicId(3, 4);
        steps.add(new Search.Response(List.of(), DONE, true, false, Optional.of(other)));
        assertFails(410, ErrorCode.UNKNOWN_TOPIC_ID);

        leadWith(other, 0);
        steps.add(OF_RELEASE_0_4_0);
        assertFails(410, ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aStepIsRepeatedAfterAFullQueueAndAfterALeaderChange() {
        steps.add(ErrorResponse.of(ErrorCode.REQUEST_TIMED_OUT, "too many searches"));
        steps.add(new Search.Response(List.of(), List.of(), true, false));
        steps.add(OF_RELEASE_0_4_0);

        assertThat(run().reachedEnd()).isTrue();
        assertThat(steps).isEmpty();
    }

    @Test
    void aCorruptBatchFailsOnlyTheStepThatBeginsWithIt() {
        steps.add(corruptAt(5));
        assertThat(run()).isEqualTo(new FilteredFetch.Found(List.of(), 5, false));

        steps.add(corruptAt(3));
        assertFails(500, ErrorCode.CORRUPT_MESSAGE);
    }

    private static Search.Response corruptAt(long offset) {
        var error = Optional.of(new Refusal(ErrorCode.CORRUPT_MESSAGE, "wrong checksum"));
        return new Search.Response(
                List.of(),
                List.of(new Search.Span(0, offset, 10, OptionalLong.empty(), error)),
                true,
                false,
                Optional.of(ID));
    }

    private void leadWith(TopicId id, long startOffset) {
        leader.script(request ->
                switch (request) {
                    case Search.Request _ -> new Verdict.Answer(steps.remove());
                    case FetchBatch.Request fetch when fetch.offset() < startOffset ->
                            FakeBroker.answer(ErrorCode.OFFSET_OUT_OF_RANGE, "deleted");
                    case FetchBatch.Request fetch ->
                            new Verdict.Answer(
                                    new FetchBatch.Response(
                                            List.of(),
                                            fetch.offset(),
                                            10,
                                            startOffset,
                                            Optional.of(id)));
                    default -> new Verdict.Serve();
                });
    }

    private void assertFails(int status, ErrorCode code) {
        assertThatThrownBy(this::run)
                .hasFieldOrPropertyWithValue("status", status)
                .hasFieldOrPropertyWithValue("code", code);
    }

    private FilteredFetch.Found run() {
        return new FilteredFetch(
                        client,
                        new TopicLayout("orders", ID, 1, 1000, KeyPartitioner.ANY),
                        0,
                        3,
                        10)
                .run(RecordFilter.ofKey(Bytes.utf8("k")), 100, 1000);
    }
}
