/**
 * Reads certificates and private keys in the formats that common tools write. The broker and the
 * client share it; it is not meant for applications.
 */
@NullMarked
package io.mlog.protocol.tls;

import org.jspecify.annotations.NullMarked;
