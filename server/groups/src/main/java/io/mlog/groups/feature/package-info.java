/**
 * Consumer groups on this broker: when their coordinator runs, which partitions it has, and which
 * broker answers for a group. The coordinator itself is in the groups module. Imported by the
 * wiring only.
 */
@NullMarked
package io.mlog.groups.feature;

import org.jspecify.annotations.NullMarked;
