/**
 * The JSON RPC types shared by the broker and the client: frames, messages and their JSON encoding.
 * JSON is read and written as a stream, without reflection or trees. This package does no network
 * I/O and imports only {@code io.mlog.model}.
 */
@NullMarked
package io.mlog.protocol;

import org.jspecify.annotations.NullMarked;
