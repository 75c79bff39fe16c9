/** TLS from PEM files: keys, certificates, their checks and their renewal. */
@Internal
package io.raftkv.common.tls;

import io.raftkv.common.Internal;
