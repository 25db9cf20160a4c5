/** The brokers of a cluster: their addresses, health, findings and replica placement. */
@NullMarked
package io.mlog.services.cluster;

import org.jspecify.annotations.NullMarked;
