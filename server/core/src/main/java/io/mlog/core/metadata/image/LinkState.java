package io.mlog.core.metadata.image;

/**
 * The state of a {@link LinkedTopic}. Every transition raises the topic's leader epochs.
 *
 * <table>
 * <caption>The transitions; all others are rejected</caption>
 * <tr><td>FOLLOWING</td><td>CutOver</td><td>PROMOTED</td></tr>
 * <tr><td>FOLLOWING</td><td>BeginFailover</td><td>PROMOTING</td></tr>
 * <tr><td>PROMOTING</td><td>FinishFailover</td><td>PROMOTED</td></tr>
 * <tr><td>PROMOTED</td><td>BeginRollback</td><td>FENCED</td></tr>
 * <tr><td>FENCED</td><td>AbortRollback, unless FinishRollback came first</td><td>PROMOTED</td></tr>
 * <tr><td>PROMOTED, FENCED or not linked</td><td>AdoptTopic</td><td>FOLLOWING</td></tr>
 * </table>
 */
public enum LinkState {
    /** The leaders copy from the source, and clients can only read. */
    FOLLOWING,
    /** A failover has begun. The leaders abort the open transactions and append a gap. */
    PROMOTING,
    /** Clients can write. */
    PROMOTED,
    /** A rollback has begun or finished. Only open transactions can still write. */
    FENCED
}
