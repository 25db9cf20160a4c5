package io.mlog.cluster.gossip.wire;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.LogLines;
import io.mlog.model.HostPort;
import io.scalecube.cluster.transport.api.Message;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class GossipTransportTest {
    private static final String KEY = "one-key-of-22-characters";
    private static final String OTHER_KEY = "other-key-of-22-characters";

    @Test
    void aPingThatIsHeldBackEndsWithoutAResult() throws Exception {
        try (RecordingTransport one = RecordingTransport.of("C");
                RecordingTransport two = RecordingTransport.of("C")) {
            one.sendsPings = false;
            Packet ping =
                    new Packet.Ping(
                            Packet.Step.ASK,
                            one.boot(),
                            two.boot(),
                            Optional.empty(),
                            Optional.empty());
            var request =
                    LibraryMessages.message(new GossipMessage("C", one.address(), "c-1", ping));

            assertThat(one.transport.requestResponse(two.address().toString(), request).toFuture())
                    .isCompletedWithValue(null);
            one.sendTo(two);
            two.awaitLetterOf(one);
            assertThat(two.messages).noneMatch(each -> each.packet().equals(ping));
        }
    }

    @Test
    void messagesArriveInOrderOverOneConnection() throws Exception {
        try (RecordingTransport sender = RecordingTransport.of("C", KEY);
                RecordingTransport receiver = RecordingTransport.of("C", KEY)) {
            for (int i = 0; i < 500; i++) {
                sender.transport
                        .send(
                                receiver.address().toString(),
                                LibraryMessages.message(
                                        new GossipMessage(
                                                "C",
                                                sender.address(),
                                                "c" + i,
                                                new Packet.TagsRequest(sender.boot()))))
                        .block();
            }
            eventually("500 messages", () -> receiver.messages.size() == 500);
            for (int i = 0; i < 500; i++) {
                assertThat(receiver.messages.get(i).correlation()).isEqualTo("c" + i);
            }
            assertThat(sender.broken).isEmpty();
        }
    }

    @Test
    void wrongMissingAndUnknownKeysAreToldToBothSides() throws Exception {
        try (LogLines log = LogLines.warningsOf("io.mlog.cluster");
                RecordingTransport keyed = RecordingTransport.of("C", KEY);
                RecordingTransport otherwise = RecordingTransport.of("C", OTHER_KEY);
                RecordingTransport clear = RecordingTransport.of("C")) {
            assertRefused(otherwise, keyed, Refusal.WRONG_KEY, log);
            assertRefused(clear, keyed, Refusal.IN_CLEAR, log);
            assertRefused(keyed, clear, Refusal.SEALED, log);
        }
    }

    @Test
    void otherClusterIsToldToBothSidesAndUndecidedNodesAreHeard() throws Exception {
        try (LogLines log = LogLines.warningsOf("io.mlog.cluster");
                RecordingTransport ours = RecordingTransport.of("C");
                RecordingTransport theirs = RecordingTransport.of("D");
                RecordingTransport undecided = RecordingTransport.of("")) {
            assertRefused(theirs, ours, Refusal.OTHER_CLUSTER, log);
            assertThat(
                            log.has(
                                    "the peer belongs to another cluster (D, but this node belongs to C)"))
                    .isTrue();
            undecided.sendTo(ours);
            ours.awaitLetterOf(undecided);
            ours.sendTo(undecided);
            undecided.awaitLetterOf(ours);
        }
    }

    private static void assertRefused(
            RecordingTransport sender, RecordingTransport receiver, Refusal refusal, LogLines log)
            throws Exception {
        sender.sendInVain(receiver.address());
        sender.awaitRefusal(refusal);
        assertThat(receiver.messages).isEmpty();
        assertThat(log.has("rejected gossip from 127.0.0.1:", refusal.here())).isTrue();
        assertThat(
                        log.has(
                                receiver.address()
                                        + " rejects gossip from this node: "
                                        + refusal.there()))
                .isTrue();
    }

    @Test
    void keyIsReplacedNodeByNode() throws Exception {
        try (RecordingTransport before = RecordingTransport.of("C", KEY);
                RecordingTransport knowing = RecordingTransport.of("C", KEY, OTHER_KEY);
                RecordingTransport changed = RecordingTransport.of("C", OTHER_KEY, KEY);
                RecordingTransport after = RecordingTransport.of("C", OTHER_KEY)) {
            for (List<RecordingTransport> pair :
                    List.of(
                            List.of(before, knowing),
                            List.of(knowing, changed),
                            List.of(changed, after))) {
                pair.getFirst().sendTo(pair.getLast());
                pair.getLast().sendTo(pair.getFirst());
                pair.getLast().awaitLetterOf(pair.getFirst());
                pair.getFirst().awaitLetterOf(pair.getLast());
            }
        }
    }

    @Test
    void ownAddressUnderAnotherNameIsFoundOutSilently() throws Exception {
        try (LogLines log = LogLines.warningsOf("io.mlog.cluster");
                RecordingTransport post = RecordingTransport.of("C")) {
            post.sendInVain(new HostPort("localhost", post.address().port()));
            post.awaitRefusal(Refusal.OURSELVES);
            assertThat(log.lines())
                    .noneMatch(line -> line.contains(Refusal.OURSELVES.here()))
                    .noneMatch(line -> line.contains(Refusal.OURSELVES.there()));
        }
    }

    @Test
    void brokenConnectionIsToldAndMadeAgain() throws Exception {
        try (RecordingTransport sender = RecordingTransport.of("C")) {
            HostPort address;
            try (RecordingTransport receiver = RecordingTransport.of("C")) {
                address = receiver.address();
                sender.sendTo(receiver);
                receiver.awaitLetterOf(sender);
            }
            eventually("the end is told", () -> sender.broken.contains(address));
            try (RecordingTransport again = RecordingTransport.at(address, "C")) {
                sender.sendTo(again);
                again.awaitLetterOf(sender);
            }
        }
    }

    @Test
    void messageThatReachesNobodyFails() throws Exception {
        HostPort nobody;
        try (RecordingTransport gone = RecordingTransport.of("C")) {
            nobody = gone.address();
        }
        try (RecordingTransport sender = RecordingTransport.of("C")) {
            assertThatThrownBy(() ->
                            sender.transport
                                    .contact(nobody, new Packet.TagsRequest(sender.boot()))
                                    .get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("refused");
            sender.transport.close();
            assertThatThrownBy(() ->
                            sender.transport
                                    .contact(nobody, new Packet.TagsRequest(sender.boot()))
                                    .get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("gossip is closed");
        }
    }

    /** As when the other machine has vanished: nothing is taken, and nothing says so. */
    @Test
    void connectionThatIsStuckIsLeftBehindByAnIntroduction() throws Exception {
        try (RecordingTransport sender = RecordingTransport.of("C");
                ServerSocket mute = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            HostPort address = new HostPort("127.0.0.1", mute.getLocalPort());
            Packet large = new Packet.TagsAnswer(sender.boot(), new byte[4096]);
            CompletableFuture<Void> last = sender.transport.contact(address, large);
            try (Socket first = RecordingTransport.greeted(mute)) {
                while (isTakenSoon(last)) {
                    last =
                            sender.transport
                                    .send(address.toString(), message(sender, large))
                                    .toFuture();
                }
                AtomicBoolean heard = new AtomicBoolean();
                Thread again = Thread.ofVirtual().start(() -> heard.set(isHeardAgain(mute)));
                eventually(
                        "an introduction on another connection",
                        () -> {
                            var _ = sender.transport.contact(address, large);
                            return heard.get();
                        });
                again.join();
                assertThat(first.isClosed()).isFalse();
            }
        }
    }

    private static boolean isTakenSoon(CompletableFuture<Void> sent) throws Exception {
        try {
            sent.get(500, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private static boolean isHeardAgain(ServerSocket mute) {
        try (Socket second = RecordingTransport.greeted(mute)) {
            return Frames.read(new DataInputStream(second.getInputStream())).length > 4096;
        } catch (IOException e) {
            return false;
        }
    }

    private static Message message(RecordingTransport sender, Packet packet) {
        return LibraryMessages.message(new GossipMessage("C", sender.address(), "", packet));
    }
}
