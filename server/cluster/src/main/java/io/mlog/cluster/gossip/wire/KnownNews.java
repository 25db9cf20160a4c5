package io.mlog.cluster.gossip.wire;

import io.mlog.model.HostPort;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers which peers have a status record, so that this node relays it only to a few others and
 * processes it only once.
 *
 * <p>The library starts a rumor of its own on every node that learns a record from a member list,
 * and every node repeats each rumor to nearly all members. When many nodes start together, those
 * messages delay pings, and each resulting suspicion starts more rumors. Guarded by its monitor.
 */
final class KnownNews {
    /**
     * A node that the record's subject does not reach misses it with a probability of e^-6, until
     * its next exchange of member lists.
     */
    static final int MOST_RELAYS = 6;

    /** A member that was removed can return with the same record, which is then news again. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MOST_RECORDS = 1000;
    private static final int MOST_SENDERS = 16;

    private final HostPort self;
    private final LongSupplier nanoTime;

    /** The oldest first. */
    private final Map<MemberStatusRecord, Peers> records = new LinkedHashMap<>();

    private static final class Peers {
        final Set<HostPort> senders = new HashSet<>();
        final Set<HostPort> receivers = new HashSet<>();
        final long sinceNanos;
        long processedNanos;

        Peers(long sinceNanos) {
            this.sinceNanos = sinceNanos;
            this.processedNanos = sinceNanos - REPEAT_NANOS;
        }
    }

    KnownNews(HostPort self, LongSupplier nanoTime) {
        this.self = self;
        this.nanoTime = nanoTime;
    }

    /**
     * Whether to send the record to the peer, which then counts as having it. News about this node
     * is always sent, and a suspect is always told once, so that it can refute the suspicion.
     */
    synchronized boolean sends(MemberStatusRecord record, HostPort peer) {
        HostPort subject = record.boot().address();
        if (subject.equals(self)) {
            return true;
        }
        Peers peers = peersOf(record);
        return !peers.senders.contains(peer)
                && (peers.receivers.size() < MOST_RELAYS || peer.equals(subject))
                && peers.receivers.add(peer);
    }

    /**
     * The part of a received packet that the library needs. Until a member's tags have arrived, the
     * library would request them again for every copy of the record that the member is alive.
     */
    synchronized Optional<Packet> received(Packet packet, HostPort sender) {
        if (packet instanceof Packet.MembershipGossip gossip) {
            return isNeeded(gossip.record(), sender) ? Optional.of(packet) : Optional.empty();
        }
        if (packet instanceof Packet.Sync sync && sync.isAnswer()) {
            var needed = sync.records().stream().filter(each -> isNeeded(each, sender)).toList();
            return needed.isEmpty() ? Optional.empty() : Optional.of(new Packet.Sync(true, needed));
        }
        return Optional.of(packet);
    }

    private boolean isNeeded(MemberStatusRecord record, HostPort sender) {
        Peers peers = peersOf(record);
        if (peers.senders.size() < MOST_SENDERS) {
            peers.senders.add(sender);
        }
        long now = nanoTime.getAsLong();
        if (record.status() == MemberStatusRecord.Status.ALIVE
                && !record.boot().address().equals(self)
                && now - peers.processedNanos < REPEAT_NANOS) {
            return false;
        }
        peers.processedNanos = now;
        return true;
    }

    synchronized void undelivered(MemberStatusRecord record, HostPort peer) {
        peersOf(record).receivers.remove(peer);
    }

    private Peers peersOf(MemberStatusRecord record) {
        long now = nanoTime.getAsLong();
        for (var oldest = records.values().iterator(); oldest.hasNext(); oldest.remove()) {
            if (now - oldest.next().sinceNanos < KEPT_NANOS && records.size() <= MOST_RECORDS) {
                break;
            }
        }
        return records.computeIfAbsent(record, _ -> new Peers(now));
    }
}
