package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.MemberStatusRecord;
import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.core.membership.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Filters packets that the library mishandles:
 *
 * <ul>
 *   <li>the leaving of an unknown member, which it would remember and pass on for ever;
 *   <li>another process under this boot's name, which it would take for this boot;
 *   <li>more boots than {@link #MOST_BOOTS};
 *   <li>an empty member list, on which it fails.
 * </ul>
 *
 * <p>No state.
 */
final class PacketFilter {
    static final int MOST_BOOTS = 1000;

    private PacketFilter() {}

    /**
     * The part of a packet that the library may receive.
     *
     * @param known ids of the boots that are known already
     */
    static Optional<Packet> admit(Member self, Set<String> known, Packet packet) {
        return switch (packet) {
            case Sync(boolean isAnswer, List<MemberStatusRecord> records) -> {
                List<MemberStatusRecord> admitted =
                        records.stream().filter(each -> isAdmitted(self, known, each)).toList();
                yield admitted.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Sync(isAnswer, admitted));
            }
            case MembershipGossip gossip ->
                    isAdmitted(self, known, gossip.record())
                            ? Optional.of(gossip)
                            : Optional.empty();
            case Packet.Ping ping -> Optional.of(ping);
            case Packet.TagsRequest request -> Optional.of(request);
            case Packet.TagsAnswer answer -> Optional.of(answer);
        };
    }

    private static boolean isAdmitted(Member self, Set<String> known, MemberStatusRecord record) {
        String id = record.boot().id();
        if (id.equals(self.id())) {
            return record.boot().address().equals(self.gossipAddress());
        }
        return known.contains(id) || (record.status() == Status.ALIVE && known.size() < MOST_BOOTS);
    }
}
