/**
 * The metadata as it is after some command: brokers, topics, partitions, configs, and the records
 * that lead from one image to the next. Immutable.
 */
@NullMarked
package io.mlog.core.metadata.image;

import org.jspecify.annotations.NullMarked;
