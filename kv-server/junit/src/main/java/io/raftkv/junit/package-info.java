/** A cluster in an application's own tests: see {@link io.raftkv.junit.LocalCluster}. */
@NullMarked
package io.raftkv.junit;

import org.jspecify.annotations.NullMarked;
