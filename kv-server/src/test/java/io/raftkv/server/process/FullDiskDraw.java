package io.raftkv.server.process;

import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * What a seed of {@link FullDiskIT} decides. The timing of the servers is not part of it.
 *
 * @param livePercent the share of live data in what fits on the disk
 * @param otherFiles whether other files, rather than history, take the rest of the disk
 * @param leases how many are renewed in each keyspace
 * @param deletedPercent the share of the keys that the operator deletes
 * @param writer whether a client keeps trying puts while the operator frees space
 */
record FullDiskDraw(
        long seed,
        Sequel sequel,
        int members,
        int diskMebibytes,
        int livePercent,
        int smallestValue,
        int largestValue,
        boolean otherFiles,
        List<String> keyspaces,
        int leases,
        Moment laggardReturns,
        Moment crash,
        int deletedPercent,
        boolean writer,
        boolean defrag) {

    /** What happens once the disk is full. */
    enum Sequel {
        RUNBOOK,
        RENEWALS_THEN_RUNBOOK,
        DIAGNOSE,
        RECOVER,
        FORCE_NEW_CLUSTER,
        RESTORE_WITH_TWICE_THE_SPACE,
        RESTORE_WITH_HALF_THE_SPACE;

        boolean isOffline() {
            return this != RUNBOOK && this != RENEWALS_THEN_RUNBOOK;
        }

        boolean restores() {
            return this == RESTORE_WITH_TWICE_THE_SPACE || this == RESTORE_WITH_HALF_THE_SPACE;
        }
    }

    enum Moment {
        NEVER,
        FILLING,
        FULL,
        COMPACTING,
        COMPACTED
    }

    /** About what a server keeps for its log and its reserve. */
    private static final int UNUSABLE_MEBIBYTES = 80;

    /** Taken in turn, because chance would nearly leave some out of fifty seeds. */
    private static final List<Sequel> SEQUELS = List.of(
            Sequel.RUNBOOK,
            Sequel.RUNBOOK,
            Sequel.RENEWALS_THEN_RUNBOOK,
            Sequel.DIAGNOSE,
            Sequel.RUNBOOK,
            Sequel.RECOVER,
            Sequel.RUNBOOK,
            Sequel.FORCE_NEW_CLUSTER,
            Sequel.RUNBOOK,
            Sequel.RESTORE_WITH_TWICE_THE_SPACE,
            Sequel.RENEWALS_THEN_RUNBOOK,
            Sequel.RUNBOOK,
            Sequel.RESTORE_WITH_HALF_THE_SPACE,
            Sequel.RUNBOOK);

    static FullDiskDraw of(long seed) {
        var random = new SplittableRandom(seed);
        var sequel = SEQUELS.get(Math.floorMod(seed, SEQUELS.size()));
        boolean online = !sequel.isOffline();
        int members = online && random.nextInt(9) < 4 ? 3 : 1;
        // Three servers and small values both take long to fill a disk, so they get small ones, and do not meet.
        int largestValue = members == 3
                ? oneOf(random, 20_000, 100_000, 1_000_000)
                : oneOf(random, 1_000, 4_000, 20_000, 100_000, 100_000, 1_000_000, 1_000_000);
        int disk = random.nextInt(200, members == 3 || largestValue <= 4_000 ? 280 : 601);
        boolean otherFiles = !online && !sequel.restores() && random.nextBoolean();
        return new FullDiskDraw(
                seed,
                sequel,
                members,
                disk,
                otherFiles ? random.nextInt(1, 6) : Math.max(random.nextInt(5, 61), random.nextInt(5, 61)),
                oneOf(random, 100, largestValue / 2),
                largestValue,
                otherFiles,
                List.of("default", "events", "jobs").subList(0, oneOf(random, 1, 1, 2, 3)),
                random.nextInt(sequel == Sequel.RENEWALS_THEN_RUNBOOK ? 1 : 0, 3),
                members == 3
                        ? oneOf(random, Moment.NEVER, Moment.FILLING, Moment.FULL, Moment.COMPACTED)
                        : Moment.NEVER,
                oneOf(
                        random,
                        Moment.NEVER,
                        Moment.NEVER,
                        Moment.FILLING,
                        Moment.FULL,
                        online ? Moment.COMPACTING : Moment.NEVER),
                online ? oneOf(random, 0, 0, 10, 50) : 0,
                online && random.nextInt(3) == 0,
                online && random.nextInt(3) == 0);
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    long diskBytes() {
        return (long) diskMebibytes << 20;
    }

    long liveBytes() {
        return ((long) (diskMebibytes - UNUSABLE_MEBIBYTES) << 20) * livePercent / 100;
    }

    /** Whether a member is stopped early in the filling. */
    boolean hasLaggard() {
        return laggardReturns != Moment.NEVER;
    }

    @Override
    public String toString() {
        return ("seed " + seed + ": " + sequel + " members=" + members + " disk=" + diskMebibytes + "m live="
                        + livePercent
                        + "% values=" + smallestValue + ".." + largestValue + " keyspaces=" + keyspaces.size()
                        + " leases=" + leases
                        + (otherFiles ? " other-files" : "")
                        + (hasLaggard() ? " laggard-returns=" + laggardReturns : "")
                        + (crash == Moment.NEVER ? "" : " crash=" + crash)
                        + (deletedPercent == 0 ? "" : " deleted=" + deletedPercent + "%")
                        + (writer ? " writer" : "")
                        + (defrag ? " defrag" : ""))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
