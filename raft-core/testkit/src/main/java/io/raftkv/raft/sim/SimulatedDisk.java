package io.raftkv.raft.sim;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A disk that keeps only the promises of a real one. After a power loss, some or all sectors that were not forced may
 * be lost. So may the creation, renaming or deletion of files whose directory was not forced. A sector that was being
 * written may be destroyed, including bytes that had been forced there before.
 *
 * <p>It can also break these promises: fail, fill up, be slow, damage its data, or lie.
 */
public final class SimulatedDisk implements Disk {

    private enum Power {
        ON,
        /** Data written before the next force may still reach the disk, but that force has no effect. */
        FAILS,
        /** Nothing reaches the disk any more. */
        OFF
    }

    /** The effect of a force. */
    private enum Forcing {
        WORKS,
        FAILS_ONCE,
        FAILS,
        IS_A_LIE
    }

    private static final long UNLIMITED = Long.MAX_VALUE;

    private final String name;
    private final RandomGenerator random;

    private FileTable files = new FileTable();
    private Consumer<String> afterEachChange = operation -> {};

    private boolean locked;
    private Power power = Power.ON;
    private boolean tearsNextWrite;
    private Runnable onTornWrite = () -> {};
    private long tornWrites;
    private long damages;

    private Forcing forcing = Forcing.WORKS;
    private long capacityBytes = UNLIMITED;
    private long nanosPerForce;
    private long bytesPerSecond = UNLIMITED;

    /** Bytes written since the last force. */
    private long unforcedBytes;

    private long nanosSpent;
    private long forces;
    private long errors;
    private boolean unfaithful;

    /** An empty disk. {@code random} determines what remains of unforced data after a power loss. */
    public SimulatedDisk(String name, RandomGenerator random) {
        this.name = name;
        this.random = random;
    }

    /** Files that are opened from now on cannot be replaced or deleted until they are closed. Returns this disk. */
    public SimulatedDisk withWindowsRules() {
        files.protectOpenFiles();
        return this;
    }

    // Faults.

    /** From now on until {@link #losePower}, forces have no effect, because the power is about to fail. */
    void beginPowerFailure() {
        if (power == Power.ON) {
            power = Power.FAILS;
        }
    }

    /**
     * The power fails during the next write of more than one byte: only the first part of it reaches the disk, and
     * nothing that is written later. Cancelled if the power or the process is lost before.
     */
    public void tearNextWrite() {
        tearsNextWrite = true;
    }

    /** How many writes have been torn by {@link #tearNextWrite}. */
    public long tornWrites() {
        return tornWrites;
    }

    /**
     * Sets a listener that is called immediately when a write is torn, because later actions of the server must have no
     * effect.
     */
    void onTornWrite(Runnable listener) {
        onTornWrite = listener;
    }

    /** The power fails and returns. Data that was not forced is lost or partly lost. */
    public void losePower() {
        power = Power.ON;
        tearsNextWrite = false;
        locked = false;
        files.losePower(random);
    }

    /** A copy of this disk after a power loss that has kept nothing but what was forced. */
    SimulatedDisk afterPowerLoss() {
        return with(files.durableCopy());
    }

    /** A copy after a power loss that has kept a random part of the sectors and paths that were not forced. */
    SimulatedDisk afterRandomPowerLoss() {
        SimulatedDisk copy = with(files.copy());
        copy.files.force(path -> random.nextBoolean());
        copy.losePower();
        return copy;
    }

    /** A copy for the next process, which finds everything, although not everything is durable. */
    SimulatedDisk afterKill() {
        return with(files.copy());
    }

    private SimulatedDisk with(FileTable others) {
        var copy = new SimulatedDisk(name, random);
        copy.files = others;
        return copy;
    }

    /** Sets a listener for each operation that changes the disk, such as {@code rename to vote}. */
    void afterEachChange(Consumer<String> listener) {
        afterEachChange = listener;
    }

    void changed(String verb, String path) {
        afterEachChange.accept(verb + " " + path);
    }

    /**
     * The process that used the disk is gone, but the machine still runs, so everything written can be read, forced or
     * not.
     */
    public void loseProcess() {
        files.closeAll();
        tearsNextWrite = false;
        locked = false;
    }

    /**
     * From now on, every force reports success without any effect, like drives that acknowledge data in a volatile
     * cache.
     */
    public void lieAboutForce() {
        forcing = Forcing.IS_A_LIE;
        unfaithful = true;
    }

    /**
     * The next force fails. The data that it should have written can be read until the power fails, but is not on the
     * disk. No later force writes it, unless it is written to the file again.
     */
    public void failNextForce() {
        forcing = Forcing.FAILS_ONCE;
    }

    /** Every force fails from now on. */
    public void failForces() {
        forcing = Forcing.FAILS;
    }

    /** From now on, every force takes this long. The server's {@link SimulatedEnvironment} simulates the delay. */
    public void slowDown(Duration perForce) {
        nanosPerForce = perForce.toNanos();
    }

    /** From now on, the duration of a force depends on the bytes written since the last one. */
    public void limitSpeed(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** From now on, the disk has space for only this many more bytes. A larger write fails after filling the disk. */
    public void leaveRoomFor(long bytes) {
        capacityBytes = Math.addExact(files.bytes(), bytes);
    }

    /**
     * Flips one bit of a file, forced or not.
     *
     * @param offset offset of the byte
     * @throws IllegalArgumentException if the file or the byte does not exist
     */
    public void corrupt(String path, long offset) {
        StoredBytes file = files.visible().get(path);
        if (file == null || offset < 0 || offset >= file.size()) {
            throw new IllegalArgumentException(describe() + " has no byte " + offset + " in a file " + path
                    + ", only these files: " + files.visible().keySet());
        }
        unfaithful = true;
        damages++;
        file.flipBit((int) offset, random.nextInt(Byte.SIZE));
    }

    /**
     * Flips one bit of a file where a reader can detect it. This excludes padding and the data added by the last force,
     * because damage to a batch looks like a torn write if no later batch proves that it was forced.
     *
     * @return the offset of the damaged byte
     * @throws IllegalArgumentException if the file does not exist or is empty
     */
    public long corrupt(String path) {
        StoredBytes file = files.visible().get(path);
        long offset = file == null || file.size() == 0 ? 0 : file.drawByteThatMatters(random);
        corrupt(path, offset);
        return offset;
    }

    /** Deletes a file at once and for good, as a careless operator would. */
    public void erase(String path) {
        files.erase(path);
    }

    /** How many bits were flipped. */
    long damages() {
        return damages;
    }

    /** Delays the current user of the disk by this time. */
    public void keepBusy(Duration time) {
        nanosSpent += time.toNanos();
    }

    /** The disk works again at full speed and with unlimited space. Lost or damaged data is not restored. */
    public void repair() {
        forcing = Forcing.WORKS;
        capacityBytes = UNLIMITED;
        nanosPerForce = 0;
        bytesPerSecond = UNLIMITED;
    }

    /** How many operations have failed because of a fault. A server that met such a failure may stop. */
    long errors() {
        return errors;
    }

    /** Whether the disk has ever lied or flipped a bit. If so, it may not hold the data that was forced. */
    boolean isUnfaithful() {
        return unfaithful;
    }

    /** The paths of all files, ascending. */
    public List<String> paths() {
        return List.copyOf(files.visible().keySet());
    }

    /** The size of a file in bytes, 0 if it does not exist. */
    long sizeOf(String path) {
        StoredBytes file = files.visible().get(path);
        return file == null ? 0 : file.size();
    }

    /** The duration of one force, in nanoseconds. */
    long nanosPerForce() {
        return nanosPerForce;
    }

    /** The number of forces so far. */
    long forces() {
        return forces;
    }

    /** The total duration of all operations, in nanoseconds. */
    long nanosSpent() {
        return nanosSpent;
    }

    // The disk as servers use it.

    @Override
    public List<String> list(String directory) {
        return files.namesIn(directory);
    }

    /** Does nothing, because here directories exist only as parts of paths. */
    @Override
    public void createDirectory(String directory) {}

    @Override
    public boolean exists(String path) {
        return files.visible().containsKey(path);
    }

    @Override
    public DiskFile create(String path) throws IOException {
        if (files.visible().containsKey(path)) {
            throw new FileAlreadyExistsException(describe() + "/" + path);
        }
        files.set(path, new StoredBytes());
        changed("create", path);
        return open(path);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return files.open(this, path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.rename(this, from, to);
        changed("rename to", to);
    }

    @Override
    public void delete(String path) {
        if (exists(path)) {
            files.delete(path);
            changed("delete", path);
        }
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        if (!forceHasEffect(directory)) {
            return;
        }
        String prefix = directory.isEmpty() ? "" : directory + "/";
        files.force(path -> path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0);
        changed("fsync", directory + "/");
    }

    /** Adds the duration of a force, and returns whether the force has any effect. */
    boolean forceHasEffect(String path) throws IOException {
        forces++;
        nanosSpent += nanosPerForce + (long) (unforcedBytes * 1e9 / bytesPerSecond);
        unforcedBytes = 0;
        if (forcing == Forcing.FAILS_ONCE || forcing == Forcing.FAILS) {
            forcing = forcing == Forcing.FAILS_ONCE ? Forcing.WORKS : forcing;
            throw failed(path, "Input/output error");
        }
        power = power == Power.FAILS ? Power.OFF : power; // so this force would never return
        return forcing == Forcing.WORKS && power == Power.ON;
    }

    IOException failed(String path, String what) {
        errors++;
        return new IOException(describe() + "/" + path + ": " + what);
    }

    @Override
    public AutoCloseable lock() {
        if (locked) {
            throw new StorageException(describe() + " is in use by another running server");
        }
        locked = true;
        return () -> locked = false;
    }

    @Override
    public long usableBytes() {
        return capacityBytes == UNLIMITED ? UNLIMITED : Math.max(0, capacityBytes - files.bytes());
    }

    @Override
    public String describe() {
        return name;
    }

    /** Whether data written now can be read but never reaches the disk. */
    boolean isWithoutPower() {
        return power == Power.OFF;
    }

    /** The bytes of {@code file} from {@code from} to {@code to} were written. The power may fail during this write. */
    void written(StoredBytes file, int from, int to) {
        unforcedBytes += to - from;
        if (isWithoutPower()) {
            file.failToForce();
        } else if (tearsNextWrite && to - from > 1) {
            power = Power.OFF;
            tearsNextWrite = false;
            tornWrites++;
            errors++;
            file.tear(from, random.nextInt(from + 1, to), random);
            onTornWrite.run();
        }
    }
}
