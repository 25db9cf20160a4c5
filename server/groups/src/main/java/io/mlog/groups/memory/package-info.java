/**
 * The heap that groups, members and offsets take in Kafka's coordinator, which does not count it:
 * estimated from the records, compared with the limits, and reported to the memory budget. Imported
 * by {@code io.mlog.groups.embed} and {@code io.mlog.groups.coordinator}.
 */
@NullMarked
package io.mlog.groups.memory;

import org.jspecify.annotations.NullMarked;
