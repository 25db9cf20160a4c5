/** Lists, undeletes and discards kept data on behalf of a client, together with all brokers. */
@NullMarked
package io.mlog.broker.undelete;

import org.jspecify.annotations.NullMarked;
