/** The commands that keep the resources of a cluster in a YAML file. */
@NullMarked
package io.mlog.cli.apply;

import org.jspecify.annotations.NullMarked;
