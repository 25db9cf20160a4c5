/**
 * The ports for clients and gossip: accepts connections, detects protocols, splits frames, and
 * applies limits and back-pressure. Knows Netty and bytes; the meaning of requests is behind {@link
 * io.mlog.rpc.JsonService}, {@link io.mlog.broker.net.HttpProtocol} and the Kafka module. Imported
 * by the broker's wiring, {@code rpc} and {@code http}.
 */
@NullMarked
package io.mlog.broker.net;

import org.jspecify.annotations.NullMarked;
