/**
 * The remote store: its interface, its implementation in a directory, and the formats of its
 * objects.
 */
@NullMarked
package io.mlog.storage.remote;

import org.jspecify.annotations.NullMarked;
