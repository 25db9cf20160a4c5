/**
 * Explains the present state of topics, partitions and groups in sentences, from the data that the
 * brokers return. Pure: no clock, no network. {@link io.mlog.admin.Inspector} collects the data.
 */
@NullMarked
package io.mlog.admin.why;

import org.jspecify.annotations.NullMarked;
