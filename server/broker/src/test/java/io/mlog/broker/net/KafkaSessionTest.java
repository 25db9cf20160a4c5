package io.mlog.broker.net;

import static io.mlog.fixtures.Await.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(Leaks.class)
class KafkaSessionTest {
    @TempDir Path directory;

    private static void send(Peer peer, String text) throws Exception {
        peer.sendFrame(FakeServices.kafkaRequest(text));
    }

    @Test
    void repliesKeepTheOrderOfRequestsWhicheverIsReadyFirst() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            send(peer, "hold a");
            send(peer, "hold b");
            send(peer, "c");
            eventually("taken", () -> listener.services.taken.get() == 3);
            listener.services.answerKafka("b");
            assertThat(peer.hasBytes()).isFalse();

            listener.services.answerKafka("a");

            assertThat(peer.readTextFrame()).isEqualTo("a");
            assertThat(peer.readTextFrame()).isEqualTo("b");
            assertThat(peer.readTextFrame()).isEqualTo("c");
        }
    }

    @Test
    void aPostponedRequestIsHandledAgainBeforeTheLaterOnes() throws Exception {
        // The larger request arrives in several reads.
        for (String first : List.of("wait a", "wait " + "a".repeat(100_000))) {
            try (ListenerFixture listener = ListenerFixture.serving();
                    Peer peer = listener.connect()) {
                send(peer, first);
                send(peer, "hold b");
                eventually("repeated", () -> listener.services.taken.get() >= 3);
                assertThat(listener.services.heldKafka).isEmpty();
                assertThat(peer.hasBytes()).isFalse();

                listener.services.waitMs = 0;

                assertThat(peer.readTextFrame()).isEqualTo(first);
                eventually("taken", () -> listener.services.heldKafka.containsKey("b"));
            }
        }
    }

    @Test
    void requestsThatWishToWaitOneAfterTheOtherShareOneLimit() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            listener.services.waitMs = 100;
            send(peer, "wait a");
            assertThat(peer.readTextFrame()).isEqualTo("wait a");
            int taken = listener.services.taken.get();

            send(peer, "wait b");
            assertThat(peer.readTextFrame()).isEqualTo("wait b");
            assertThat(listener.services.taken.get()).isEqualTo(taken + 1);

            send(peer, "c");
            send(peer, "wait d");
            assertThat(peer.readTextFrame()).isEqualTo("c");
            assertThat(peer.readTextFrame()).isEqualTo("wait d");
            assertThat(listener.services.taken.get()).isGreaterThan(taken + 3);
        }
    }

    @Test
    void aRequestWithoutAnswerTakesNoPlace() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            send(peer, "none");
            send(peer, "x");

            assertThat(peer.readTextFrame()).isEqualTo("x");
        }
    }

    @Test
    void closingComesAfterTheRepliesToEarlierRequests() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            send(peer, "hold a");
            send(peer, "close");
            send(peer, "never answered");
            eventually("taken", () -> listener.services.heldKafka.containsKey("a"));
            listener.services.answerKafka("a");

            assertThat(peer.readTextFrame()).isEqualTo("a");
            assertThat(peer.readToEnd()).isEmpty();
        }
    }

    @Test
    void aConnectionEndsBehindTheAnswerThatWasToBeItsLast() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            send(peer, "hold a");
            send(peer, "first");
            eventually("taken", () -> listener.services.heldKafka.containsKey("a"));
            listener.services.answerKafka("a");
            assertThat(peer.readTextFrame()).isEqualTo("a");
            assertThat(peer.readTextFrame()).isEqualTo("first");

            send(peer, "end");
            send(peer, "never answered");
            assertThat(peer.readTextFrame()).isEqualTo("the end");
            assertThat(peer.readToEnd()).isEmpty();
        }
    }

    @Test
    void noMoreRequestsAreTakenThanMayBeUnanswered() throws Exception {
        int most = ConnectionLimits.DEFAULT.maxRequestsInFlight();
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect();
                Peer other = listener.connect()) {
            for (int i = 0; i < most + 50; i++) {
                send(peer, "hold " + i);
            }
            eventually("taken", () -> listener.services.taken.get() == most);
            send(other, "x");
            assertThat(other.readTextFrame()).isEqualTo("x");
            assertThat(listener.services.taken).hasValue(most + 1);

            for (int i = 0; i < most + 50; i++) {
                String name = String.valueOf(i);
                eventually("taken in turn", () -> listener.services.heldKafka.containsKey(name));
                listener.services.answerKafka(name);
                assertThat(peer.readTextFrame()).isEqualTo(name);
            }
        }
    }

    @Test
    void waitsAreGivenUpWhenThePeerGoes() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving()) {
            try (Peer peer = listener.connect()) {
                send(peer, "hold a");
                eventually("taken", () -> listener.services.heldKafka.containsKey("a"));
            }
            eventually("given up", () -> listener.services.cancelled.contains("a"));

            FakeSlice late = FakeSlice.inMemory(new byte[100]);
            listener.services.answerKafka("a", FakeServices.slice(late));

            eventually("late slice is given back", () -> late.releases() == 1);
        }
    }

    @Test
    void aReadyReplyBehindAWaitingOneIsGivenBackWhenThePeerGoes() throws Exception {
        FakeSlice slice = FakeSlice.inMemory(new byte[100]);
        try (ListenerFixture listener = ListenerFixture.serving()) {
            listener.services.slice = slice;
            try (Peer peer = listener.connect()) {
                send(peer, "hold a");
                send(peer, "slice");
                eventually("taken", () -> listener.services.taken.get() == 2);
            }
            eventually("given back", () -> slice.releases() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000, 300_000})
    void slicesOfFilesAndOfMemoryArriveAsTheyAre(int size) throws Exception {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        FakeSlice inFile = FakeSlice.inFile(bytes, directory.resolve("00.log"));
        try (ListenerFixture epoll = ListenerFixture.serving();
                ListenerFixture nio = ListenerFixture.servingOnNio()) {
            for (ListenerFixture listener : new ListenerFixture[] {epoll, nio}) {
                for (FakeSlice slice : new FakeSlice[] {inFile, FakeSlice.inMemory(bytes)}) {
                    int before = slice.releases();
                    listener.services.slice = slice;
                    try (Peer peer = listener.connect()) {
                        send(peer, "slice");
                        send(peer, "after");
                        byte[] frame = peer.readFrame();

                        assertThat(ByteBuffer.wrap(frame).getInt()).isEqualTo(42);
                        assertThat(Arrays.copyOfRange(frame, 4, frame.length)).isEqualTo(bytes);
                        assertThat(peer.readTextFrame()).isEqualTo("after");
                    }
                    eventually("given back once", () -> slice.releases() == before + 1);
                }
            }
            assertThat(inFile.fileIsOpen()).isTrue();
        } finally {
            inFile.closeFile();
        }
    }

    @ParameterizedTest
    @CsvSource({"16384, 0", "16385, 1"})
    void aSliceUpToTheDefaultBatchSizeIsSentWithoutItsFile(int size, int fileUses)
            throws Exception {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        FakeSlice slice = FakeSlice.inMemory(bytes);
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            listener.services.slice = slice;
            send(peer, "slice");

            assertThat(peer.readFrame()).endsWith(bytes);
            assertThat(slice.fileUses()).isEqualTo(fileUses);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 100_000})
    void recordsThatCannotBeReadEndTheConnectionInsteadOfBeingMadeUp(int size) throws Exception {
        FakeSlice slice = FakeSlice.unreadable(size);
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            listener.services.slice = slice;
            send(peer, "slice");

            assertThat(peer.readToEnd().length).isLessThanOrEqualTo(8);
            eventually("given back", () -> slice.releases() == 1);
        }
    }

    @Test
    void clientsAreKnownByTheAddressTheyReachedUsBy() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            send(peer, "where");

            assertThat(peer.readTextFrame()).isEqualTo("127.0.0.1:" + listener.port());
        }
    }

    @Test
    void manyRepliesLeaveTogetherAndAreCounted() throws Exception {
        try (ListenerFixture listener = ListenerFixture.serving();
                Peer peer = listener.connect()) {
            StringBuilder stream = new StringBuilder();
            for (int i = 0; i < 1_000; i++) {
                stream.append(new String(Peer.framed(FakeServices.kafkaRequest("r" + i)), UTF_8));
            }
            peer.send(stream.toString());

            for (int i = 0; i < 1_000; i++) {
                assertThat(peer.readTextFrame()).isEqualTo("r" + i);
            }
            assertThat(listener.requests.of("kafka", "Echo").count()).isEqualTo(1_000);
        }
    }
}
