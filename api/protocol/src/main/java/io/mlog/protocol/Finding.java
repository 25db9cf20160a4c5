package io.mlog.protocol;

import io.mlog.model.FindingCause;

/**
 * One cause of a problem, reported once for all the partitions that it affects.
 *
 * @param level {@link #PROBLEM}, {@link #WARNING} or {@link #NOTE}
 * @param cause a code such as BROKER_AWAY; the runbook has an entry for each
 * @param about cluster, broker, topic or group
 * @param name the name of the cluster, broker, topic or group
 * @param partitions the number of affected partitions; 0 if they are not counted
 * @param sentence a human-readable description
 */
public record Finding(
        String level, String cause, String about, String name, int partitions, String sentence) {
    /** Something cannot be read or written. */
    public static final String PROBLEM = "problem";

    /** Something needs an operator's attention. */
    public static final String WARNING = "warning";

    /** Information that requires no action. */
    public static final String NOTE = "note";

    /** The cause of a note which says that a check has not run, or not on everything. */
    public static final String NOT_CHECKED = "NOT_CHECKED";

    /** Creates a finding. mlog itself uses this method, so that every cause is a declared one. */
    public static Finding of(
            String level,
            FindingCause cause,
            String about,
            String name,
            int partitions,
            String sentence) {
        return new Finding(level, cause.name(), about, name, partitions, sentence);
    }

    /** Creates a note that says what was not checked. */
    public static Finding notChecked(String sentence) {
        return of(NOTE, FindingCause.NOT_CHECKED, "cluster", "", 0, sentence);
    }

    /**
     * Returns this finding with another number of affected partitions.
     *
     * @hidden For mlog's own modules.
     */
    public Finding withPartitions(int count) {
        return new Finding(level, cause, about, name, count, sentence);
    }
}
