/**
 * The JSON RPC: turns requests into calls of the broker's services, and the results into responses.
 * One file for each message, or for a few related ones. Knows no sockets; imported by the broker's
 * wiring.
 */
@NullMarked
package io.mlog.rpc;

import org.jspecify.annotations.NullMarked;
