/**
 * {@code mlog cluster} and {@code mlog config}: the nodes of the cluster, their state and settings.
 * Only the command line imports it.
 */
@NullMarked
package io.mlog.cli.cluster;

import org.jspecify.annotations.NullMarked;
