package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeBroker.Verdict;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeletedTopicsTest {
    private final FakeBroker broker;
    private final AdminClient admin;

    DeletedTopicsTest() throws IOException {
        broker = new FakeBroker(new FakeLogs());
        admin = AdminClient.connect(broker.address().toString());
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        broker.close();
    }

    @Test
    void pagesAreJoinedAndABrokerThatMissedOneIsUnreachable() {
        broker.script(request ->
                request instanceof ListDeletedTopics.Request list && list.after().isPresent()
                        ? page(List.of(entry("a", 2), entry("b", 1)), List.of(), Optional.empty())
                        : page(
                                List.of(entry("b", 3)),
                                List.of("node-3"),
                                Optional.of(new TopicId(1, 3))));

        ListDeletedTopics.Response listed = admin.deletedTopics().list(Optional.empty());

        assertThat(listed.entries()).containsExactly(entry("a", 2), entry("b", 1), entry("b", 3));
        assertThat(listed.unreachable()).containsExactly("node-3");
    }

    @Test
    void aLargeDiscardIsSplitIntoRequests() {
        broker.script(
                _ -> new Verdict.Answer(new DiscardDeletedTopics.Response(List.of(), List.of())));

        admin.deletedTopics()
                .discard(IntStream.range(0, 501).mapToObj(i -> entry("t", i)).toList());

        assertThat(broker.received(DiscardDeletedTopics.Request.class))
                .extracting(request -> request.entries().size())
                .containsExactly(500, 1);
    }

    @Test
    void aBrokerOfAnEarlierReleaseIsNamedWithTheRequestThatItLacks() {
        broker.script(request ->
                FakeBroker.answer(
                        ErrorCode.UNKNOWN_TYPE,
                        "unknown request type '%s': see the reference".formatted(request.type())));

        assertThatThrownBy(() -> admin.deletedTopics().list(Optional.empty()))
                .hasMessageContainingAll(
                        broker.address() + " runs an older release of mlog",
                        "'ListDeletedTopics'",
                        "upgrade the brokers")
                .hasMessageNotContaining("see the reference");
        assertThatThrownBy(admin::listRoles).hasMessageContaining("runs an older release of mlog");
    }

    private static Verdict page(
            List<Entry> entries, List<String> unreachable, Optional<TopicId> next) {
        return new Verdict.Answer(
                new ListDeletedTopics.Response(1, entries, List.of(), unreachable, next));
    }

    private static Entry entry(String topic, long index) {
        return new Entry(
                topic,
                new TopicId(1, index),
                ListDeletedTopics.DELETION,
                Optional.empty(),
                1,
                0,
                0,
                index,
                OptionalLong.of(1),
                OptionalLong.of(2),
                0,
                0,
                false,
                "");
    }
}
