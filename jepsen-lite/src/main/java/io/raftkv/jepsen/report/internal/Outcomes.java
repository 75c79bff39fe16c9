package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.history.EventType;

/** The appearance of outcomes and verdicts, which never differs by colour alone. */
final class Outcomes {

    private Outcomes() {}

    /** The symbol of a verdict, whose colour comes from the style with its name. */
    static String symbol(Conclusion conclusion) {
        return switch (conclusion) {
            case GOOD -> "✔";
            case VIOLATION -> "✘";
            case UNKNOWN -> "?";
        };
    }

    static String symbol(EventType outcome) {
        return switch (outcome) {
            case OK -> "●";
            case FAIL -> "✕";
            case INFO, INVOKE -> "▲";
        };
    }

    /** The style for the bar or box of an operation. */
    static String style(PlottedOperation call, FaultyRegion region) {
        return "call " + call.outcome().text() + (region.contains(call) ? " at-fault" : "");
    }

    /** The legend below a drawing. */
    static void legend(Markup html) {
        html.open("span", "class", "legends");
        entry(html, EventType.OK, "ok: took effect");
        entry(html, EventType.FAIL, "fail: certainly did not");
        entry(html, EventType.INFO, "info: nobody knows, or it never ended");
        html.close();
    }

    private static void entry(Markup html, EventType outcome, String text) {
        html.open("span", "class", "legend " + outcome.text())
                .element("span", symbol(outcome), "class", "symbol", "aria-hidden", "true")
                .text(" " + text)
                .close();
    }
}
