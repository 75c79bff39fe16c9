/**
 * {@code kvutl diagnose}, which examines the data directories and logs of servers. It reports in the same form as
 * {@code kvctl diagnose}, and never changes what it examines.
 */
package io.raftkv.server.diagnose;
