/**
 * What share groups need from their broker, and requests to other brokers. Imported by the other
 * packages of this module, and by the broker.
 */
@NullMarked
package io.mlog.shares.cluster;

import org.jspecify.annotations.NullMarked;
