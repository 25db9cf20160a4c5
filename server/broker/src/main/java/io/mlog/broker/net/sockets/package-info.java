/** Netty's transport and event loops, and the limit of file descriptors. */
@NullMarked
package io.mlog.broker.net.sockets;

import org.jspecify.annotations.NullMarked;
