package io.mlog.cluster.gossip.wire;

import io.mlog.model.HostPort;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** The messages, in clear, of someone who passes them on. */
public final class Overheard {
    private final Queue<GossipMessage> messages = new ConcurrentLinkedQueue<>();

    /** Passes on what is sent over one connection, message by message, until it ends. */
    public void passOn(InputStream from, OutputStream to) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(from));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
        Handshake.read(in).write(out);
        while (true) {
            byte[] frame = Frames.read(in);
            messages.add(GossipMessageCodec.decode(frame));
            Frames.write(out, frame);
        }
    }

    /** Nothing was said so far. */
    public void forget() {
        messages.clear();
    }

    /** All that was said of a boot, by whomever. */
    public Stream<MemberStatusRecord> of(String boot) {
        return messages.stream()
                .flatMap(message -> records(message.packet()))
                .filter(record -> record.boot().id().equals(boot));
    }

    /** What the one at that address believed of a boot, and did not just pass on. */
    public Stream<MemberStatusRecord> believedBy(HostPort address, String boot) {
        return messages.stream()
                .filter(message -> message.sender().equals(address))
                .map(GossipMessage::packet)
                .filter(Packet.Sync.class::isInstance)
                .flatMap(Overheard::records)
                .filter(record -> record.boot().id().equals(boot));
    }

    private static Stream<MemberStatusRecord> records(Packet packet) {
        return switch (packet) {
            case Packet.Sync sync -> sync.records().stream();
            case Packet.MembershipGossip gossip -> Stream.of(gossip.record());
            case Packet.Ping ping -> Stream.empty();
            case Packet.TagsRequest request -> Stream.empty();
            case Packet.TagsAnswer answer -> Stream.empty();
        };
    }
}
