package io.mlog.links.verify;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/**
 * Where a verification continues. The client holds it between steps, so the controller may change.
 * During a step, that step's thread owns it.
 */
final class Cursor {
    static final long UNKNOWN = -1;

    /** The passes over a partition. All but the first serve its {@link UnmatchedRecords}. */
    enum Pass {
        COMPARE,
        /** A record after the compared ones may have replaced an unmatched record. */
        SOURCE_TAIL,
        LOCAL_TAIL,
        /**
         * Compaction may have removed an unmatched record, and its tombstone, since it was read.
         */
        SOURCE_AGAIN,
        LOCAL_AGAIN,
        DONE
    }

    /** Whether the topics are done. */
    boolean inGroups;

    /** The next topic or group has this name, or a later one. */
    String name = "";

    int partition;
    Pass pass = Pass.COMPARE;
    long offset;

    /** The records below this offset were counted, even if the partition is compared again. */
    long counted;

    /** Identifies the unmatched records that the controller keeps for the next step, or is 0. */
    long ticket;

    /** The source's end when the partition's comparison began. Later records are not compared. */
    long end = UNKNOWN;

    /** Whether this cluster has reached {@link #end}. Valid only within a step. */
    boolean copied;

    /** How long the comparison has waited for this partition. */
    long waitedMs;

    /** Cleared once a wait was in vain, so that many lagging partitions do not each cause one. */
    boolean patient = true;

    static Cursor parse(String text) {
        String[] fields = text.split(" ", 10);
        try {
            Cursor cursor = new Cursor();
            cursor.inGroups = Boolean.parseBoolean(fields[0]);
            cursor.partition = Math.max(0, Integer.parseInt(fields[1]));
            cursor.offset = Long.parseLong(fields[2]);
            cursor.end = Long.parseLong(fields[3]);
            cursor.waitedMs = Long.parseLong(fields[4]);
            cursor.patient = Boolean.parseBoolean(fields[5]);
            cursor.pass = Pass.valueOf(fields[6]);
            cursor.counted = Long.parseLong(fields[7]);
            cursor.ticket = Long.parseLong(fields[8]);
            cursor.name = fields[9];
            return cursor;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the cursor '%.100s' is invalid: send the cursor of the last response, or none"
                            .formatted(text));
        }
    }

    void moveTo(String nextName, int nextPartition) {
        name = nextName;
        partition = nextPartition;
        begin(Pass.COMPARE, 0);
        counted = 0;
        end = UNKNOWN;
        waitedMs = 0;
    }

    void begin(Pass next, long from) {
        pass = next;
        offset = from;
    }

    @Override
    public String toString() {
        return "%s %s %s %s %s %s %s %s %s %s"
                .formatted(
                        inGroups, partition, offset, end, waitedMs, patient, pass, counted, ticket,
                        name);
    }
}
