package io.raftkv.benchmarks.compare;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a number of repetitions on the command line, which must be at least 1. */
public final class OneOrMore implements ITypeConverter<Integer> {

    @Override
    public Integer convert(String text) {
        if (!text.matches("[1-9]\\d{0,3}")) {
            throw new TypeConversionException("'" + text + "' must be a number from 1 to 9999");
        }
        return Integer.valueOf(text);
    }
}
