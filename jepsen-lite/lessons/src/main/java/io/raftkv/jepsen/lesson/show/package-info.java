/** Shows recorded lessons: on the terminal, and on a page for a browser. */
@Internal
package io.raftkv.jepsen.lesson.show;

import io.raftkv.common.Internal;
