/**
 * The Java client for mlog's JSON RPC: {@link io.mlog.client.ProducerClient}, {@link
 * io.mlog.client.ConsumerClient}, {@link io.mlog.client.ShareConsumer} and {@link
 * io.mlog.client.AdminClient}. Each client has one I/O thread that owns its connections and
 * in-flight requests. Records and requests are defined in {@code io.mlog.protocol}.
 */
@NullMarked
package io.mlog.client;

import org.jspecify.annotations.NullMarked;
