/**
 * Links copy topics from another cluster with the same offsets. The decisions are in {@code
 * io.mlog.core.links}.
 */
@NullMarked
package io.mlog.links;

import org.jspecify.annotations.NullMarked;
