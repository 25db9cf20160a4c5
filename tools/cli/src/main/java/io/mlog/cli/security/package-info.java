/** {@code mlog security}: certificates, secrets and configuration files of a secure cluster. */
@NullMarked
package io.mlog.cli.security;

import org.jspecify.annotations.NullMarked;
