package io.raftkv.client.ctl.syntax;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a lease's number, which is hexadecimal on the command line. */
public final class LeaseId implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("\"" + text + "\" is not a lease such as 694d5765fc71500b");
        }
    }
}
