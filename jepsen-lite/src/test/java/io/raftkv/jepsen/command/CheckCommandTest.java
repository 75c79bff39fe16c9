package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code jepsen-lite check}. */
class CheckCommandTest extends CommandTest {
    private static final String GOOD = """
            {:process 0, :type :invoke, :f :write, :value 1}
            {:process 0, :type :ok, :f :write, :value 1}
            """;
    private static final String BAD = GOOD + """
            {:process 0, :type :invoke, :f :read, :value nil}
            {:process 0, :type :ok, :f :read, :value 2}
            """;

    @Test
    void linearizableHistoryIsOneLineAndExitCode0() throws IOException {
        Path file = file("good", GOOD);

        assertThat(run("check", "--format", "edn", "--model", "register", file.toString()))
                .isZero();

        assertThat(text(out)).matches("\\Q" + file + "\\E\tlinearizable\t1\t\\d+\\R");
        assertThat(text(err)).isEmpty();
    }

    @Test
    void transactionsAsElleRecordsThemAreJudgedByTheChosenModel() throws IOException {
        String writeSkew = file("skew", """
                {:index 0, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
                {:index 1, :type :invoke, :process 1, :f :txn, :value [[:r 2 nil] [:append 1 1]]}
                {:index 2, :type :ok, :process 0, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
                {:index 3, :type :ok, :process 1, :f :txn, :value [[:r 2 []] [:append 1 1]]}
                {:index 4, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:r 2 nil]]}
                {:index 5, :type :ok, :process 0, :f :txn, :value [[:r 1 [1]] [:r 2 [1]]]}
                """).toString();

        assertThat(run("check", "--format=edn", "--model=list-append", "--explain", writeSkew))
                .isEqualTo(JepsenLite.VIOLATION);
        assertThat(text(err)).contains("G2");
        assertThat(run("check", "--format=edn", "--model=list-append", "--time-limit=1s", writeSkew))
                .isNotZero();
        assertThat(text(err)).contains("--time-limit does not apply");
        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=list-append",
                        "--consistency-models=snapshot-isolation",
                        writeSkew))
                .isZero();
        assertThat(run("check", "--format=edn", "--model=rw-register", writeSkew))
                .isEqualTo(JepsenLite.UNKNOWN);
    }

    @Test
    void violationIsExitCode1AndIsExplainedOnlyWhenAsked() throws IOException {
        Path file = file("bad", BAD);

        assertThat(run("check", "--format=edn", "--model=register", file.toString()))
                .isEqualTo(1);
        assertThat(text(out)).matches("\\Q" + file + "\\E\tnot-linearizable\t2\t\\d+\\R");
        assertThat(text(err)).isEmpty();

        run("check", "--format=edn", "--model=register", "--explain", file.toString());
        assertThat(text(err)).contains("first 4 events", "read (event 2) -> ok 2 (event 3)", "possible state: 1");
    }

    @Test
    void textThatLooksLikeTheNumberThatWasWrittenIsRecognizable() throws IOException {
        run(
                "check",
                "--format=edn",
                "--model=register",
                "--explain",
                file("text", BAD.replace("2", "\"1\"")).toString());
        assertThat(text(err)).contains("-> ok \"1\" (event 3)", "possible state: 1");
    }

    @Test
    void historyInWhichNothingSucceededIsNoGoodOne() throws IOException {
        Path file = file("failed", GOOD.replace(":ok", ":fail"));

        assertThat(run("check", "--format=edn", "--model=register", file.toString()))
                .isEqualTo(2);

        assertThat(text(out)).startsWith(file + "\tlinearizable\t1\t");
        assertThat(text(err)).contains("no operation in this history succeeded");
    }

    @Test
    void historyWithoutASuccessfulReadDoesNotPass() throws IOException {
        Path file = file("writes.jsonl", """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                {"process":1,"type":"invoke","f":"read"}
                {"process":1,"type":"fail","f":"read"}
                """);

        assertThat(run("check", "--format=jsonl", "--model=register", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("no read in this history succeeded");
    }

    @ParameterizedTest
    @CsvSource({"fail, null, 2", "fail, 1, 1", "info, 1, 0", "ok, 1, 0"})
    void historyWhoseWritesAllFailedDoesNotPass(String outcome, String read, int exitCode) throws IOException {
        Path file = file("writes.jsonl", """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"%s","f":"write","value":1}
                {"process":1,"type":"invoke","f":"read"}
                {"process":1,"type":"ok","f":"read","value":%s}
                """.formatted(outcome, read));

        assertThat(run("check", "--format=jsonl", "--model=register", file.toString()))
                .isEqualTo(exitCode);
        assertThat(text(err).contains("every write in this history failed")).isEqualTo(exitCode == 2);
    }

    @Test
    void queueThatNeverAcceptedAnElementDoesNotPass() throws IOException {
        Path file = file("queue.jsonl", """
                {"process":0,"type":"invoke","f":"enqueue","value":1}
                {"process":0,"type":"fail","f":"enqueue","value":1}
                {"process":1,"type":"invoke","f":"dequeue"}
                {"process":1,"type":"ok","f":"dequeue","value":null}
                """);

        assertThat(run("check", "--format=jsonl", "--model=queue", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("every write in this history failed");
    }

    @Test
    void readsWithoutTheKeyThatAllWritesHaveDoNotPass() throws IOException {
        Path file = file("keys.jsonl", """
                {"process":0,"type":"invoke","f":"write","key":"a","value":1}
                {"process":0,"type":"ok","f":"write","key":"a","value":1}
                {"process":1,"type":"invoke","f":"read"}
                {"process":1,"type":"ok","f":"read","value":null}
                {"process":1,"type":"invoke","f":"cas","value":[1,2]}
                {"process":1,"type":"fail","f":"cas","value":[1,2]}
                """);

        assertThat(run("check", "--format=jsonl", "--model=cas-register", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("some reads have none");
    }

    @Test
    void aViolationAmongPairsSaysThatTheyWereNotTakenForKeys() throws IOException {
        Path file = file("pairs.edn", """
                {:process 0, :type :invoke, :f :write, :value [1 1]}
                {:process 0, :type :ok, :f :write, :value [1 1]}
                {:process 1, :type :invoke, :f :read, :value nil}
                {:process 1, :type :ok, :f :read, :value [2 nil]}
                """);

        assertThat(run("check", "--format=edn", "--model=register", file.toString()))
                .isEqualTo(1);
        assertThat(text(err)).contains("invoke each read with [key nil]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "key":"b","time":40   | the key a of its invocation
            "time":5              | in the order of their times
            "time":40,"result":1  | the answer in the field value
            """)
    void readThatWouldBeMisunderstoodIsRefused(String fields, String message) throws IOException {
        Path file = file("misread.jsonl", """
                {"process":0,"type":"invoke","f":"write","key":"a","value":1,"time":10}
                {"process":0,"type":"ok","f":"write","key":"a","value":1,"time":20}
                {"process":1,"type":"invoke","f":"read","key":"a","time":1}
                """ + "{\"process\":1,\"type\":\"ok\",\"f\":\"read\"," + fields + "}");

        assertThat(run("check", "--format=jsonl", "--model=register", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a revision that nobody made             | put a 0 2; range-at 9 {"zz":"1"} | 1
            one from before the first write         | put a 0 2; range-at 1 {"a":"7"}  | 1
            one that was read before it was written | range-at 2 {"a":"0"}; put a 0 2  | 1
            another value than the one written      | put a 0 2; range-at 2 {"a":"7"}  | 1
            what was there                          | put a 0 2; range-at 2 {"a":"0"}  | 0
            nothing before the first write          | put a 0 2; range-at 1 {}         | 0
            """)
    void readOfAnOldRevisionIsJudged(String name, String operations, int exitCode) throws IOException {
        var events = new StringBuilder();
        for (String operation : operations.split("; ", -1)) {
            String[] words = operation.split(" ", -1);
            boolean isPut = words[0].equals("put");
            String asked = isPut
                    ? "\"f\":\"put\",\"key\":\"%s\",\"value\":\"%s\"".formatted(words[1], words[2])
                    : "\"f\":\"range-at\",\"value\":" + words[1];
            String answer = isPut
                    ? "\"f\":\"put\",\"key\":\"a\",\"value\":{\"revision\":%s}".formatted(words[3])
                    : "\"f\":\"range-at\",\"value\":{\"values\":%s}".formatted(words[2]);
            events.append("{\"process\":0,\"type\":\"invoke\",%s}%n{\"process\":0,\"type\":\"ok\",%s}%n"
                    .formatted(asked, answer));
        }

        assertThat(run(
                        "check",
                        "--format=jsonl",
                        "--model=mvcc",
                        file("old", events.toString()).toString()))
                .as(name)
                .isEqualTo(exitCode);
    }

    @Test
    void setThatListsAnElementTwiceIsNoSet() throws IOException {
        String events = """
                {:process 0, :type :invoke, :f :add, :value 1}
                {:process 0, :type :ok, :f :add, :value 1}
                {:process 0, :type :invoke, :f :read, :value nil}
                {:process 0, :type :ok, :f :read, :value [1 1]}
                """;

        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=set",
                        file("twice", events).toString()))
                .isEqualTo(1);
    }

    @Test
    void keysOfAnIndependentTestAreJudgedOneByOne() throws IOException {
        String events = """
                {:process 0, :type :invoke, :f :write, :value [7 1]}
                {:process 0, :type :ok, :f :write, :value [7 1]}
                {:process 0, :type :invoke, :f :write, :value [8 5]}
                {:process 0, :type :ok, :f :write, :value [8 5]}
                {:process 1, :type :invoke, :f :read, :value [7 nil]}
                {:process 1, :type :ok, :f :read, :value [7 %s]}
                """;

        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=register",
                        file("good", events.formatted(1)).toString()))
                .isZero();
        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=register",
                        file("bad", events.formatted(5)).toString()))
                .isEqualTo(1);
    }

    @Test
    void garbledFileIsAnErrorAndTheOthersAreChecked() throws IOException {
        Path garbled = file("garbled", GOOD + "{:process 0");
        Path good = file("good", GOOD);
        Path missing = directory.resolve("missing");

        int code = run(
                "check", "--format=edn", "--model=register", garbled.toString(), missing.toString(), good.toString());

        assertThat(code).isEqualTo(2);
        assertThat(text(out).lines()).singleElement().asString().startsWith(good + "\tlinearizable");
        assertThat(text(err).lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains(garbled + ":3: expected a key or }"),
                        second -> assertThat(second).contains(missing + ": there is no such file"));
    }

    @Test
    void operationOfAnotherWorkloadNamesTheLine() throws IOException {
        Path file = file("queue", "\n" + GOOD);

        assertThat(run("check", "--format=edn", "--model=queue", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains(file + ":2: expected one of the functions enqueue, dequeue, but found write");
    }

    @Test
    void unknownModelOrFormatListsThoseThatExist() {
        assertThat(run("check", "--format=edn", "--model=tree", "f")).isEqualTo(2);
        assertThat(text(err))
                .contains("no model \"tree\", only register, cas-register, kv-append, mvcc, lock, queue, set");

        assertThat(run("check", "--format=xml", "--model=set", "f")).isEqualTo(2);
        assertThat(text(err)).contains("no format \"xml\", only jepsen-log, edn, jsonl");
    }

    @Test
    void limitThatIsNoneIsBadUsage() throws IOException {
        Path file = file("good", GOOD);

        int code = run("check", "--format=edn", "--model=register", "--max-memory=0k", file.toString());
        assertThat(code).isEqualTo(2);
        assertThat(text(err)).contains("is not a size above 0");

        assertThat(run("check", "--format=edn", "--model=register", "--time-limit=5x", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("is not a time above 0");

        assertThat(run("check", "--format=edn", "--model=register", "--time-limit=9000h", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("a time must be less than a year");
    }
}
