/**
 * A small certificate authority, by the JDK's keytool. For {@code mlog security} and the brokers of
 * tests; a running broker loads nothing of it.
 */
@NullMarked
package io.mlog.broker.pki;

import org.jspecify.annotations.NullMarked;
