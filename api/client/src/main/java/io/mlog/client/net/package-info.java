/**
 * The connections to a broker, for the Java client and for the brokers' calls to each other.
 *
 * @hidden For mlog's own modules.
 */
@NullMarked
package io.mlog.client.net;

import org.jspecify.annotations.NullMarked;
