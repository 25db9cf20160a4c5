/** The keys of the remote store, and checked reads and writes of its objects. */
@NullMarked
package io.mlog.tiering.objects;

import org.jspecify.annotations.NullMarked;
