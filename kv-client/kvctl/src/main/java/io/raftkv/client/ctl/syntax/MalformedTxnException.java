package io.raftkv.client.ctl.syntax;

/** A line of a transaction is malformed; the message quotes the line and says why. */
public final class MalformedTxnException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedTxnException(String message) {
        super(message);
    }
}
