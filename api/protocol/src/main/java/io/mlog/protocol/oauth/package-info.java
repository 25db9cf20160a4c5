/**
 * Requests to OAuth and OpenID Connect providers. For mlog's own modules; not part of the stable
 * API.
 */
@NullMarked
package io.mlog.protocol.oauth;

import org.jspecify.annotations.NullMarked;
