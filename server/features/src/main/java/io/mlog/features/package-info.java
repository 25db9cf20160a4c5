/**
 * What a {@link io.mlog.services.Feature} gets from the broker. Its subpackages are the features.
 */
@NullMarked
package io.mlog.features;

import org.jspecify.annotations.NullMarked;
