/**
 * The JSON RPC: turns requests into calls of the broker's services, and the results into responses.
 * One file for each message, or for a few related ones. Knows no sockets; imported only by the
 * broker.
 */
@NullMarked
package io.mlog.rpc;

import org.jspecify.annotations.NullMarked;
