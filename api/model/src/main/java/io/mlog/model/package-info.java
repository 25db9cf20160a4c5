/**
 * The basic types shared by all mlog modules. This package imports no other mlog package, and any
 * package may import it.
 */
@NullMarked
package io.mlog.model;

import org.jspecify.annotations.NullMarked;
