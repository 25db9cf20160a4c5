/**
 * How a {@link io.mlog.services.Feature} is connected to a broker. Imported by the wiring and by
 * the packages of features.
 */
@NullMarked
package io.mlog.features;

import org.jspecify.annotations.NullMarked;
