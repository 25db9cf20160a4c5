package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.net.Acceptor;
import io.mlog.core.membership.OtherCluster;
import io.mlog.model.HostPort;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The library's transport on our wire. Sends over {@link PeerLines}, receives by {@link
 * GossipListener}; the answer to a question comes on a connection that the other side makes.
 * Messages that the library does not take in time are dropped, as on a network. Any thread.
 */
public final class GossipTransport implements Transport, GossipListener.Context {
    /** The library's name for all members; this class checks which cluster they belong to. */
    public static final String NAMESPACE = "mlog";

    private final WireSettings settings;
    private final TransportListener events;
    private final PeerLines lines;
    private final KnownNews news;
    private final GossipListener listener;
    private final Sinks.Many<Message> incoming = Sinks.many().multicast().directBestEffort();
    private volatile boolean stopped;

    /** Uses a bound port, and closes it when stopped. */
    public GossipTransport(Acceptor port, WireSettings settings, TransportListener events) {
        this.settings = settings;
        this.events = events;
        this.news = new KnownNews(settings.advertised(), System::nanoTime);
        this.lines = new PeerLines(settings, events);
        this.listener = new GossipListener(port, this);
    }

    @Override
    public String address() {
        return settings.advertised().toString();
    }

    @Override
    public Mono<Transport> start() {
        return Mono.fromSupplier(() -> {
            listener.start();
            return this;
        });
    }

    @Override
    public Mono<Void> stop() {
        return Mono.fromRunnable(this::close);
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public Mono<Void> send(String address, Message message) {
        return Mono.create(sink ->
                post(HostPort.parse(address), message)
                        .whenComplete((done, e) -> {
                            if (e == null) {
                                sink.success();
                            } else {
                                sink.error(e);
                            }
                        }));
    }

    @Override
    public Mono<Message> requestResponse(String address, Message request) {
        if (!events.sendsPings() && LibraryMessages.packet(request) instanceof Packet.Ping) {
            return Mono.empty(); // The library then concludes nothing about the member.
        }
        return Mono.create(sink -> {
            Disposable answer =
                    incoming.asFlux()
                            .filter(each -> request.correlationId().equals(each.correlationId()))
                            .subscribe(sink::success, sink::error, sink::success);
            Disposable question = send(address, request).subscribe(null, sink::error);
            sink.onDispose(() -> {
                answer.dispose();
                question.dispose();
            });
        });
    }

    @Override
    public Flux<Message> listen() {
        return incoming.asFlux();
    }

    /**
     * Sends a packet of ours, not of the library. Uses a new connection if the present one is not
     * young, since an old one may be broken.
     *
     * @return completes when the message was given to the network; fails with an {@link
     *     IOException}
     */
    public CompletableFuture<Void> contact(HostPort peer, Packet packet) {
        return contact(peer, "", packet, true);
    }

    /**
     * The same with a correlation id, which the response carries; keeps an old connection unless
     * {@code afresh}.
     */
    public CompletableFuture<Void> contact(
            HostPort peer, String correlation, Packet packet, boolean afresh) {
        return post(peer, correlation, packet, afresh);
    }

    /** Closes the port and all connections; does not wait for the threads to end. */
    public void close() {
        stopped = true;
        lines.close();
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            synchronized (incoming) {
                var _ = incoming.tryEmitComplete();
            }
        }
    }

    /** Waits until the threads have ended, for a few seconds at most. */
    public void awaitEnd() throws InterruptedException {
        lines.awaitEnd();
        listener.awaitEnd();
    }

    @Override
    public WireSettings settings() {
        return settings;
    }

    @Override
    public String clusterId() {
        return events.clusterId();
    }

    @Override
    public boolean isOurs(byte[] random) {
        return lines.isOurs(random);
    }

    @Override
    public void otherCluster(GossipMessage message, boolean authenticated) {
        events.otherCluster(new OtherCluster(message.clusterId(), message.sender(), authenticated));
        // The rejection is not authenticated, so the sender also gets a message that is. That
        // message is a response, and a response is never responded to.
        if (authenticated && message.packet() instanceof Packet.Sync sync && !sync.isAnswer()) {
            var _ = contact(message.sender(), new Packet.Sync(true, List.of()));
        }
    }

    @Override
    public void take(GossipMessage message) {
        Optional<Packet> admitted =
                events.admit(message).flatMap(packet -> news.received(packet, message.sender()));
        if (admitted.isPresent()) {
            // The library ignores a member list that responds to a correlation id of ours.
            boolean respondsToUs = message.packet() instanceof Packet.Sync sync && sync.isAnswer();
            Message passed =
                    LibraryMessages.message(
                            new GossipMessage(
                                    message.clusterId(),
                                    message.sender(),
                                    respondsToUs ? "" : message.correlation(),
                                    admitted.get()));
            synchronized (incoming) {
                var _ = incoming.tryEmitNext(passed);
            }
        }
    }

    private CompletableFuture<Void> spread(HostPort peer, Packet.MembershipGossip gossip) {
        if (!news.sends(gossip.record(), peer)) {
            return CompletableFuture.completedFuture(null);
        }
        return post(peer, "", gossip, false)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        news.undelivered(gossip.record(), peer);
                    }
                });
    }

    private CompletableFuture<Void> post(HostPort peer, Message message) {
        Packet packet = LibraryMessages.packet(message);
        events.sending(packet);
        if (packet instanceof Packet.MembershipGossip gossip) {
            return spread(peer, gossip);
        }
        return post(peer, Optional.ofNullable(message.correlationId()).orElse(""), packet, false);
    }

    private CompletableFuture<Void> post(
            HostPort peer, String correlation, Packet packet, boolean afresh) {
        GossipMessage message =
                new GossipMessage(events.clusterId(), settings.advertised(), correlation, packet);
        try {
            return lines.send(peer, GossipMessageCodec.encode(message), afresh);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
