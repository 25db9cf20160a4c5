/** Who sends a request, and what that caller may do. */
@NullMarked
package io.mlog.services.security;

import org.jspecify.annotations.NullMarked;
