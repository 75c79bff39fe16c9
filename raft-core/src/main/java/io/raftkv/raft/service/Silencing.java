package io.raftkv.raft.service;

import io.raftkv.raft.internal.transport.proto.ClientProto.ChecksumResponse;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides from the answers of one comparison which servers may be silenced, and which must answer again. A server is only ever
 * outvoted by a majority that is not silenced, so that majority still answers afterwards.
 *
 * @param answers all for the same index
 */
record Silencing(List<ChecksumResponse> answers, Collection<Long> voters) {

    /** Whether a majority has other application data. Cached results do not count, because they change no later answer. */
    boolean isOutvoted(ChecksumResponse server) {
        return coversApplication(server)
                && answers.stream()
                        .anyMatch(other -> coversApplication(other)
                                && !haveSameData(server, other)
                                && isMajority(each -> !each.getHasDiverged() && haveSameData(other, each)));
    }

    /** Whether a silenced server equals a majority, has nothing to compare, or is one of too many. */
    boolean isReleased(ChecksumResponse server) {
        return server.getHasDiverged()
                && (server.getOmitsState()
                        || isMajority(other -> haveSameData(server, other))
                        || 2 * votes(ChecksumResponse::getHasDiverged) >= voters.size());
    }

    private static boolean coversApplication(ChecksumResponse answer) {
        return !answer.getOmitsState();
    }

    private static boolean haveSameData(ChecksumResponse one, ChecksumResponse other) {
        return (coversApplication(one) && coversApplication(other))
                ? one.getApplicationChecksum() == other.getApplicationChecksum()
                : one.getChecksum() == other.getChecksum();
    }

    private boolean isMajority(Predicate<ChecksumResponse> condition) {
        return 2 * votes(condition) > voters.size();
    }

    private long votes(Predicate<ChecksumResponse> condition) {
        return answers.stream()
                .filter(answer -> voters.contains(answer.getServer()) && condition.test(answer))
                .count();
    }
}
