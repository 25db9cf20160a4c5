/**
 * The stored state of share groups: Kafka's share coordinator on mlog's logs, and its client.
 * Imported only inside this module.
 */
@NullMarked
package io.mlog.shares.state;

import org.jspecify.annotations.NullMarked;
