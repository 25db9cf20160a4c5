/**
 * Requests to OAuth and OpenID Connect providers. For mlog's own modules; not part of the stable
 * API. Most of these classes need the Nimbus OAuth 2.0 SDK, which is an optional dependency.
 */
@NullMarked
package io.mlog.protocol.oauth;

import org.jspecify.annotations.NullMarked;
