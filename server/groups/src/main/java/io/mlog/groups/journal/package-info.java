/**
 * The journal of groups and their last offsets, filled from records and requests on their way to
 * and from Kafka's coordinator, which keeps no such history. Uses no Kafka classes.
 */
@NullMarked
package io.mlog.groups.journal;

import org.jspecify.annotations.NullMarked;
