package io.raftkv.jepsen.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;

class OwnStatesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            clock                  | same state: two replicas          | likely cause: a clock: Instant.now in Stamped
            randomNumbers          | same state: two replicas          | likely cause: random numbers: ThreadLocalRandom.nextLong in Lottery
            orderOfASet            | same state: two replicas          | likely cause: the iteration order of 'waiting'
            serverId               | same state: two replicas          | likely cause: the id of the server
            orderAfterLoad         | has loaded the snapshot           | likely cause: the iteration order of 'visits'
            missingField           | the answer to 'read               | likely cause: a field missing in the snapshot: 'lastPage'
            unclearedLoad          | has loaded the snapshot           | likely cause: load keeps a part of the former state: 'visits'
            unclearedCache         | has loaded the snapshot           | likely cause: load keeps a part of the former state: 'sum'
            partWithoutEquals      | unknown: same state               | it may lack equals
            mutableResult          | same state: mutable result        | return a copy
            dated                  | same state: two replicas          | the field 'savedAt' is
            hidden                 | unknown: same state               | the field 'loaded' cannot be compared
            exception              | state machine: apply of 'visit 30 | ArithmeticException: / by zero at io.raftkv.jepsen.junit.StateExamples$Throwing.visit
            partOfAnotherClass     | comparing names java.lang.String  | the state is a io.raftkv.jepsen.junit.StateExamples$Visits
            throwingQuery          | the query 'read                   | NullPointerException
            records                | 'visit Page[number=0]'            | index.html
            unflipped              | 'visit' has no bytes              | flip()
            retriedWithoutSessions | not linearizable                  | violation: linearizable
            """)
    void typicalMistakeIsFoundAndNamed(String method, String finding, String cause) {
        String message = Told.of(StateExamples.class, method, Map.of()).message();

        System.out.println(message);
        assertThat(message).contains(finding, cause).doesNotContain("guarantees of Raft", " in StateExamples");
    }

    @ParameterizedTest
    @CsvSource({
        "shortSave, load threw java.io.EOFException",
        "failingSave, save threw java.lang.UnsupportedOperationException: not yet at"
    })
    void aStateThatCannotBeCopiedIsNotCalledNonLinearizable(String method, String cause) {
        String message = Told.of(StateExamples.class, method, Map.of()).message();

        assertThat(message).contains(cause).doesNotContain("not linearizable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"otherBytes", "clearedCache", "datedWithOwnEquality", "nullInASession", "manyUnknownOutcomes"})
    void correctStateIsNotAccused(String method) {
        Told told = Told.of(StateExamples.class, method, Map.of());

        assertThat(told.last().getStatus()).as(told.message()).isEqualTo(TestExecutionResult.Status.SUCCESSFUL);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            shortLoad   | same state: load reads only   | a field that save writes and load does not read
            unsavedPart | same state: the compared part | a field missing in the snapshot: 'total'
            """)
    void whatALoadLosesIsFoundAlthoughLoadedStatesAreEqual(String method, String finding, String cause) {
        assertThat(Told.of(RoundTripExamples.class, method, Map.of()).message())
                .contains(finding, "likely cause: " + cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreadTrailer", "unreadStart"})
    void unreadBytesThatNoCommandChangesAreNoLoss(String method) {
        Told told = Told.of(RoundTripExamples.class, method, Map.of());

        assertThat(told.last().getStatus()).as(told.message()).isEqualTo(TestExecutionResult.Status.SUCCESSFUL);
    }
}
