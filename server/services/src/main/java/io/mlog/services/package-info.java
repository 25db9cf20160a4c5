/**
 * The services that a broker offers to an edge (Kafka, JSON RPC, HTTP), and the messages between
 * replicas of two brokers, as interfaces and values. Knows no sockets, no Netty and no Kafka
 * classes; the broker implements it, the edges call it.
 */
@NullMarked
package io.mlog.services;

import org.jspecify.annotations.NullMarked;
