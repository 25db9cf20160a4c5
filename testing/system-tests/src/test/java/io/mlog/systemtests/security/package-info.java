/** Brokers with TLS, logins and ACLs, as operators set them up and use them. */
@NullMarked
package io.mlog.systemtests.security;

import org.jspecify.annotations.NullMarked;
