/**
 * The client code that the commands, the console and the record routes share, and that is not
 * published. {@link io.mlog.admin.Inspector} diagnoses and searches, {@link io.mlog.admin.Replay}
 * replays dead letters, and {@link io.mlog.admin.ClientPool} holds the clients of HTTP callers.
 */
@NullMarked
package io.mlog.admin;

import org.jspecify.annotations.NullMarked;
