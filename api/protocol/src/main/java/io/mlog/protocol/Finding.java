package io.mlog.protocol;

/**
 * One cause of a problem, reported once for all the partitions that it affects.
 *
 * @param level {@link #PROBLEM}, {@link #WARNING} or {@link #NOTE}
 * @param cause a code such as BROKER_AWAY; the manual lists them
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

    /** Creates a note that says what was not checked. */
    public static Finding notChecked(String sentence) {
        return new Finding(NOTE, NOT_CHECKED, "cluster", "", 0, sentence);
    }
}
