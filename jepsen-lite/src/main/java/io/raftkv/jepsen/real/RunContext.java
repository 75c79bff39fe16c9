package io.raftkv.jepsen.real;

import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Recorder;
import java.util.function.Consumer;

/**
 * What a {@link RealRun} shares with its {@link Target}.
 *
 * @param progress receives a line from time to time
 */
public record RunContext(Plan plan, TempDirectory temp, RunTimer timer, Recorder recorder, Consumer<String> progress) {}
