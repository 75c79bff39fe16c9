/** What the commands share: messages about wrong usage, tables, sizes, and YAML files. */
@Internal
package io.raftkv.common.command;

import io.raftkv.common.Internal;
