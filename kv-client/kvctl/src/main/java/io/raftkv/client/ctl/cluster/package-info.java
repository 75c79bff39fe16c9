/** The commands for members and their health. */
@Internal
package io.raftkv.client.ctl.cluster;

import io.raftkv.common.Internal;
