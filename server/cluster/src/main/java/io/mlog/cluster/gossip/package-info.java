/**
 * Membership on scalecube-cluster: only this package and {@code wire} use that library. Imports
 * model, core and {@code cluster.net}; the broker sees {@link
 * io.mlog.cluster.gossip.GossipMembership}, its settings and its keys.
 */
@NullMarked
package io.mlog.cluster.gossip;

import org.jspecify.annotations.NullMarked;
