/** The broker's certificates, and whose certificates it trusts. */
@NullMarked
package io.mlog.broker.net.tls;

import org.jspecify.annotations.NullMarked;
