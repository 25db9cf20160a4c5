package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.MetadataCommand.ChangePartitions;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.IsrChange;
import io.mlog.core.metadata.command.MetadataCommand.LogReport;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataCommand.UnfenceBroker;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * The fields of commands about brokers and replicas, behind {@link CommandCodec}'s format and
 * number.
 */
final class ClusterCommandFields {
    private static final int PREFERRED = 0;
    private static final int UNCLEAN = 1;
    private static final int LONGEST_LOG = 2;

    private static final int PARTITION_ID_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int ISR_MEMBER_BYTES = Integer.BYTES + Long.BYTES;
    private static final int LEAST_ISR_CHANGE_BYTES = PARTITION_ID_BYTES + 3 * Integer.BYTES;
    private static final int LOG_REPORT_BYTES =
            PARTITION_ID_BYTES + 2 * Integer.BYTES + 3 * Long.BYTES;
    private static final int LEAST_PARTITION_BYTES = 2 * Integer.BYTES;
    private static final int LEAST_REASSIGNMENT_BYTES = LEAST_PARTITION_BYTES + Integer.BYTES;

    private ClusterCommandFields() {}

    static void put(RegisterBroker c, FieldWriter out) {
        out.putText(c.nodeId());
        out.putText(c.directoryId());
        out.putLong(c.bootEpoch());
        out.putOptional(c.clientAddress(), out::putAddress);
        out.putAddress(c.rpcAddress());
        out.putAddress(c.raftAddress());
        out.putOptional(c.rack(), out::putText);
        out.putText(new VersionText(c.version(), c.gossipPort(), c.budgetBytes()).text());
    }

    static RegisterBroker takeRegistration(FieldReader in) {
        String nodeId = in.takeText();
        String directoryId = in.takeText();
        long bootEpoch = in.takeLong();
        HostPort client = in.takeOptional(in::takeAddress);
        HostPort rpc = in.takeAddress();
        HostPort raft = in.takeAddress();
        String rack = in.takeOptional(in::takeText);
        VersionText text = VersionText.parse(in.takeText());
        return new RegisterBroker(
                nodeId,
                directoryId,
                bootEpoch,
                client,
                rpc,
                raft,
                rack,
                text.version(),
                text.gossipPort(),
                text.budgetBytes());
    }

    static void put(UnfenceBroker c, FieldWriter out) {
        out.putInt(c.brokerId());
        out.putLong(c.bootEpoch());
        out.putList(c.suspects(), out::putPartitionId);
    }

    static UnfenceBroker takeUnfencing(FieldReader in) {
        return new UnfenceBroker(
                in.takeInt(), in.takeLong(), in.takeList(PARTITION_ID_BYTES, in::takePartitionId));
    }

    static void put(ChangePartitions c, FieldWriter out) {
        out.putInt(c.leaderId());
        out.putLong(c.bootEpoch());
        out.putList(
                c.changes(),
                change -> {
                    out.putPartitionId(change.partition());
                    out.putInt(change.proposal().leaderEpoch());
                    out.putInt(change.proposal().partitionEpoch());
                    out.putList(
                            change.proposal().isr(),
                            member -> {
                                out.putInt(member.brokerId());
                                out.putLong(member.bootEpoch());
                            });
                });
    }

    static ChangePartitions takeIsrChanges(FieldReader in) {
        return new ChangePartitions(
                in.takeInt(),
                in.takeLong(),
                in.takeList(LEAST_ISR_CHANGE_BYTES, () -> takeIsrChange(in)));
    }

    private static IsrChange takeIsrChange(FieldReader in) {
        return new IsrChange(
                in.takePartitionId(),
                new IsrProposal(
                        in.takeInt(),
                        in.takeInt(),
                        in.takeList(
                                ISR_MEMBER_BYTES,
                                () -> new IsrMember(in.takeInt(), in.takeLong()))));
    }

    static void put(ElectLeaders c, FieldWriter out) {
        out.putByte(
                switch (c.election()) {
                    case PREFERRED -> PREFERRED;
                    case UNCLEAN -> UNCLEAN;
                    case LONGEST_LOG -> LONGEST_LOG;
                });
        out.putList(c.partitions(), out::putPartition);
        out.putInt(c.atMost());
    }

    static ElectLeaders takeElection(FieldReader in) {
        int kind = in.takeByte();
        Election election =
                switch (kind) {
                    case PREFERRED -> Election.PREFERRED;
                    case UNCLEAN -> Election.UNCLEAN;
                    case LONGEST_LOG -> Election.LONGEST_LOG;
                    default -> throw in.damaged("an unknown election type " + kind);
                };
        return new ElectLeaders(election, takePartitions(in), in.takeInt());
    }

    static void put(ReportLogs c, FieldWriter out) {
        out.putInt(c.brokerId());
        out.putLong(c.bootEpoch());
        out.putList(
                c.reports(),
                report -> {
                    out.putPartitionId(report.partition());
                    out.putInt(report.leaderEpoch());
                    out.putInt(report.lastEpoch());
                    out.putLong(report.startOffset());
                    out.putLong(report.endOffset());
                    out.putLong(report.highWatermark());
                });
    }

    static ReportLogs takeLogReports(FieldReader in) {
        return new ReportLogs(
                in.takeInt(),
                in.takeLong(),
                in.takeList(
                        LOG_REPORT_BYTES,
                        () ->
                                new LogReport(
                                        in.takePartitionId(),
                                        in.takeInt(),
                                        in.takeInt(),
                                        in.takeLong(),
                                        in.takeLong(),
                                        in.takeLong())));
    }

    static void putReassignments(List<Reassignment> reassignments, FieldWriter out) {
        out.putList(
                reassignments,
                reassignment -> {
                    out.putPartition(reassignment.partition());
                    out.putList(reassignment.replicas(), out::putInt);
                });
    }

    static List<Reassignment> takeReassignments(FieldReader in) {
        return in.takeList(
                LEAST_REASSIGNMENT_BYTES,
                () ->
                        new Reassignment(
                                in.takePartition(), in.takeList(Integer.BYTES, in::takeInt)));
    }

    static List<TopicPartition> takePartitions(FieldReader in) {
        return in.takeList(LEAST_PARTITION_BYTES, in::takePartition);
    }
}
