/** Who asked for what: the audit log, and the lines about slow requests. Neither contains values or passwords. */
package io.raftkv.server.audit;
