/** Internal classes shared by queue listeners, the queue template and the queue meters. Not part of the API. */
@NullMarked
package dev.baton.spring.workqueue;

import org.jspecify.annotations.NullMarked;
