import io.raftkv.raft.sim.internal.FuzzTarget;
import java.nio.file.Files;
import java.nio.file.Path;

/** Connects Jazzer to the {@link FuzzTarget} that the property {@code target} names. Works in the current directory. */
public final class Driver {

    private static FuzzTarget target;
    private static Path scratch;

    private Driver() {}

    /** Writes the seeds, before Jazzer reads the corpus. */
    public static void fuzzerInitialize() throws Exception {
        var constructor = Class.forName(System.getProperty("target")).getDeclaredConstructor();
        constructor.setAccessible(true);
        target = (FuzzTarget) constructor.newInstance();
        scratch = Files.createTempDirectory(Path.of("").toAbsolutePath(), "scratch");
        int number = 0;
        for (byte[] seed : target.validSeeds(scratch)) {
            Files.write(Path.of("corpus", "seed-" + number++), seed);
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        target.check(input, scratch);
    }
}
