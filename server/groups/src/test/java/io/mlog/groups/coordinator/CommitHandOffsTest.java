package io.mlog.groups.coordinator;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.runtime.WakeUps;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test's thread stands for an event loop, and for the journal's thread. */
final class CommitHandOffsTest {
    private static final String GROUP = "shop";

    private final GroupsBroker broker = GroupsBroker.leading();
    private final MemoryLog log = broker.logs.of(GROUP);

    /** A commit that this thread appends shows that no other thread has the partition. */
    @BeforeEach
    void awaitIdlePartition() {
        eventually(
                "the coordinator's threads have left the partition",
                () -> {
                    long end = log.endOffset();
                    List<Thread> appenders = new CopyOnWriteArrayList<>();
                    log.beforeNextAppend(() -> appenders.add(Thread.currentThread()));
                    var _ = completerOf(this::commit);
                    log.awaitAppend(end);
                    return appenders.contains(Thread.currentThread());
                });
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private CompletableFuture<?> commit() {
        return broker.commit(GROUP, "orders", 0, 7);
    }

    /** Reads the requests in one pass, and returns the threads that complete them. */
    private static List<CompletableFuture<Thread>> completerOf(
            Supplier<CompletableFuture<?>> request) {
        return completersOf(1, request);
    }

    private static List<CompletableFuture<Thread>> completersOf(
            int count, Supplier<CompletableFuture<?>> request) {
        List<CompletableFuture<Thread>> threads = new ArrayList<>();
        WakeUps.after(() ->
                Stream.generate(request)
                        .limit(count)
                        .forEach(each -> threads.add(each.thenApply(_ -> Thread.currentThread()))));
        return threads;
    }

    @Test
    void commitsThatAreReadTogetherShareOneAppendAndNeedNoOtherThread() {
        int batches = log.epochs().size();
        List<Thread> appenders = new ArrayList<>();
        log.beforeNextAppend(() -> appenders.add(Thread.currentThread()));
        log.hold();

        List<CompletableFuture<Thread>> commits = completersOf(50, this::commit);

        assertThat(appenders).containsExactly(Thread.currentThread());
        assertThat(log.epochs()).hasSize(batches + 1);
        assertThat(commits).noneMatch(CompletableFuture::isDone);

        WakeUps.after(log::commitAll);

        assertThat(commits)
                .allSatisfy(each -> assertThat(each).isCompletedWithValue(Thread.currentThread()));
    }

    @Test
    void requestsWhoseWorkGrowsWithTheGroupLeaveTheEventLoop() {
        List<Thread> appenders = new ArrayList<>();
        log.beforeNextAppend(() -> appenders.add(Thread.currentThread()));

        completerOf(() -> broker.groups.delete(GROUP)).getFirst().join();

        assertThat(appenders).singleElement().isNotEqualTo(Thread.currentThread());
    }

    @Test
    void anOffsetFetchThatWaitedForACommitIsNotBuiltOnTheJournalsThread() {
        log.hold();
        var _ = completerOf(this::commit);
        OffsetFetchRequestData stable = new OffsetFetchRequestData().setRequireStable(true);
        stable.groups().add(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null));
        CompletableFuture<Thread> fetch =
                broker.ask(ApiKeys.OFFSET_FETCH, 8, stable, new OffsetFetchResponseData())
                        .thenApply(_ -> Thread.currentThread());
        // The list is read after the fetch, and does not wait for the commit.
        broker.groups.list().join();
        assertThat(fetch).isNotDone();

        awaitIdlePartition();
        WakeUps.after(log::commitAll);

        eventually("the offsets are fetched", fetch::isDone);
        assertThat(fetch.join()).isNotEqualTo(Thread.currentThread());
    }
}
