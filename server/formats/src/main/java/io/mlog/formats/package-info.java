/**
 * What the schema formats have in common. Each format is a package below this one, and only the
 * registry imports them.
 */
@NullMarked
package io.mlog.formats;

import org.jspecify.annotations.NullMarked;
