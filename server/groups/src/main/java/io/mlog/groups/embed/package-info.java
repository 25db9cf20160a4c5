/**
 * The environment of Kafka's coordinator: its configuration, the log that it writes and loads, and
 * the cluster's topics in its form. Imported by {@code io.mlog.groups.coordinator} only.
 */
@NullMarked
package io.mlog.groups.embed;

import org.jspecify.annotations.NullMarked;
