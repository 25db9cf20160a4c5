/**
 * Explains the present state of topics, partitions and groups in sentences, from the data that the
 * brokers return. Pure: no clock, no network. {@link io.mlog.client.AdminClient} collects the data.
 */
@NullMarked
package io.mlog.client.why;

import org.jspecify.annotations.NullMarked;
