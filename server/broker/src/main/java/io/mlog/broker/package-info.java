/**
 * The wiring of a broker: builds it from its configuration, starts and stops it. Imports every
 * other module.
 */
@NullMarked
package io.mlog.broker;

import org.jspecify.annotations.NullMarked;
