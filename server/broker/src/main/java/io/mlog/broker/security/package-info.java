/**
 * Logins, the answers of ACLs, quotas and the audit log of one broker. Knows no sockets: the
 * listener and the pages begin at {@link io.mlog.broker.security.Security}.
 */
@NullMarked
package io.mlog.broker.security;

import org.jspecify.annotations.NullMarked;
