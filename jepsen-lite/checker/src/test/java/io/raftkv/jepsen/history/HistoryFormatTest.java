package io.raftkv.jepsen.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFormatTest {

    @ParameterizedTest
    @EnumSource(names = {"EDN", "JSONL"})
    void whatIsWrittenIsReadBack(HistoryFormat format) throws IOException {
        var accounts = new LinkedHashMap<String, Object>();
        accounts.put("a \"b\" \\ \n\t", 5L);
        accounts.put("nested", List.of(Arrays.asList(1L, null, true), List.of("append", "x", -3L)));
        var history = new History(List.of(
                new Event(0, 3, EventType.INVOKE, "txn", "k 1", accounts, null),
                new Event(12, Event.NEMESIS, EventType.INFO, "partition-one", null, List.of("n1"), null),
                new Event(13, 3, EventType.INFO, "txn", "k 1", null, "no answer: \"timed out\""),
                new Event(-1, 3, EventType.INVOKE, "read", null, null, null),
                new Event(-1, 3, EventType.OK, "read", null, Long.MIN_VALUE, null)));
        var written = new StringBuilder();
        format.write(history, written);

        assertThat(read(format, written.toString()).history()).isEqualTo(history);
    }

    @Test
    void logIsReadBackWithoutKeysAndTimes() throws IOException {
        var history = new History(List.of(
                new Event(-1, 3, EventType.INVOKE, "cas", null, List.of(1L, 2L), null),
                new Event(-1, 3, EventType.INFO, "cas", null, null, "timed-out"),
                new Event(-1, Event.NEMESIS, EventType.INFO, "kill", null, "n1", null)));
        var written = new StringBuilder();
        HistoryFormat.JEPSEN_LOG.write(history, written);

        assertThat(read(HistoryFormat.JEPSEN_LOG, written.toString()).history()).isEqualTo(history);
    }

    @Test
    void logHoldsOtherLinesAndTimesWhichAreSkipped() throws IOException {
        String log = """
                2015-01-02 03:04:05,678 INFO  jepsen.core - Worker 3 starting

                INFO  jepsen.util - 3\t:invoke\t:write\t4
                2015-01-02 03:04:05,678 WARN  jepsen.client - Process 3 crashed
                java.net.SocketTimeoutException: Read timed out
                \tat java.net.SocketInputStream.read(SocketInputStream.java:1)
                2015-01-02 03:04:05{GMT} INFO  jepsen.util - 3 :ok :write 4
                """;

        HistoryFile file = read(HistoryFormat.JEPSEN_LOG, log);

        assertThat(file.history().operations())
                .singleElement()
                .satisfies(operation -> assertThat(operation.outcome()).isEqualTo(EventType.OK));
        assertThat(file.lines()).containsExactly(3, 7);
    }

    @Test
    void ednHoldsCommentsTagsAndUnknownFields() throws IOException {
        String edn = """
                ; recorded by hand
                #jepsen.history.Op{:index 0, :time 5, :process 0, :type :invoke, :f :txn, :value [[:append 3 1] [:r 3 nil]]}

                {:process 0, :type :info, :f :txn, :value :timed-out} ; lost
                """;

        List<Event> events = read(HistoryFormat.EDN, edn).history().events();

        assertThat(events.getFirst().value())
                .isEqualTo(List.of(List.of("append", 3L, 1L), Arrays.asList("r", 3L, null)));
        assertThat(events.getLast().value()).isNull();
        assertThat(events.getLast().error()).isEqualTo("timed-out");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            JEPSEN_LOG | INFO  jepsen.util - 0 :invok :read nil         | expected the type
            JEPSEN_LOG | INFO  jepsen.util - 0 :invoke :read            | expected a line of a log
            JEPSEN_LOG | INFO  jepsen.util - x :invoke :read nil        | the number of a process
            JEPSEN_LOG | INFO  jepsen.util - 0 :invoke :cas [1 2        | ]
            JEPSEN_LOG | INFO  jepsen.ut                                | expected a line of a log
            JEPSEN_LOG | INFO  jepsen - 0 :ok :read 3                   | expected a line of a log
            JEPSEN_LOG | x00ff                                          | expected a line of a log
            JEPSEN_LOG | INFO  jepsen.util - 7 :ok :read 3              | an invocation by process 7
            JEPSEN_LOG | INFO  jepsen.util - 1 :ok :write 3             | the end of read by process 1
            JEPSEN_LOG | INFO  jepsen.util - 1 :invoke :read nil        | the end of read by process 1
            EDN        | {:process 0, :type :invoke, :f :get            | expected a key or }
            EDN        | {:process 0, :type :invoke, :f :get, :value 1.5.2} | expected a value in column
            EDN        | {:process 0, :type :invoke, :f :get, :value 007} | expected a value in column
            EDN        | {:process 0, :type :invoke, :f :get, :value “a”} | expected a value in column
            EDN        | {:process 0, :type :invoke, :f :get, :value "a} | the closing "
            EDN        | {:process 0, :type :invoke, :f :get, :value "\\q"} | an escape
            EDN        | {:process 0, :type :invoke}                    | the function :f
            EDN        | {:process zero, :type :invoke, :f :get}        | expected a value
            EDN        | [1 2]                                          | expected a map
            EDN        | {:process 0 :type :invoke :f :get} {}          | the end of the line
            EDN        | {:process 0, :type :invoke, :f :get, :f :put}  | expected each key of a map once in column 38
            JSONL      | {"process":0,"type":"invoke","f":"w","f":"r"}  | expected each field once, but found f a second time
            JSONL      | {"process":0,"type":"invoke","f":"get"         | expected the rest
            JSONL      | {"process":0,"type":"begin","f":"get"}         | expected the type
            JSONL      | {"process":0,"type":"invoke","f":"get"} 1      | expected
            JSONL      | {"process":0,"type":"invoke","f":"w","value":1.5.2} | a JSON object
            JSONL      | {process:0}                                    | a JSON object
            JSONL      | {"process":0,"type":"invoke","f":"w","Value":1} | the field value, but found "Value"
            JSONL      | {"process":0,"type":"invoke","f":"w","key ":1} | the field key, but found "key "
            JSONL      | {"process":0,"type":" invoke","f":"w"}         | invoke, ok, fail and info, but found " invoke"
            EDN        | {:process 0, :type :invoke, :f :get, :Key 1}   | the field key, but found "Key"
            EDN        | {:process 0, :type :invoke, :f :get, :value null} | expected nil in column 45, but found null
            EDN        | {:process 0, :type :invoke, :f :get, :value [None]} | expected nil in column 46, but found None
            EDN        | {:process 0, :type :invoke, :f :get, :value True} | expected true in column 45, but found True
            JEPSEN_LOG | INFO  jepsen.util - 1 :ok :read "a"b           | a blank after the value, but found b
            JEPSEN_LOG | INFO  jepsen.util - 0 :invoke :read NIL        | expected nil
            JEPSEN_LOG | INFO  jepsen.util - 0 :invoke :write 4INFO  jepsen.util - 2 :invoke :read nil | one operation in a line
            JSONL      | []                                             | a JSON object
            """)
    void garbledLineIsNamedWithWhatWasExpected(HistoryFormat format, String garbled, String expected) {
        String first = switch (format) {
            case JEPSEN_LOG -> "INFO  jepsen.util - 1\t:invoke\t:read\tnil";
            case EDN -> "{:process 1, :type :invoke, :f :read}";
            case JSONL -> "{\"process\":1,\"type\":\"invoke\",\"f\":\"read\"}";
        };

        assertThatThrownBy(() -> read(format, first + "\n\n" + garbled + "\n"))
                .isInstanceOf(HistoryFormatException.class)
                .hasMessageStartingWith("some.file:3: expected ")
                .hasMessageContaining(expected);
    }

    @Test
    void ednSetsAreEqualInWhateverOrderTheyArePrinted() throws IOException {
        String event = "{:process 0, :type :invoke, :f :write, :value %s}\n";

        assertThat(read(HistoryFormat.EDN, event.formatted("#{2 :a 1}")).history())
                .isEqualTo(read(HistoryFormat.EDN, event.formatted("#{1 2 :a}")).history());
    }

    @Test
    void ednIsReadWithAllItsKindsOfData() throws IOException {
        String edn = """
                {:process 0, :type :invoke, :f :write, :value [\\a \\newline 1/3 -0.5 1e3 99999999999999999999N sym/bol #{1} #inst "2026" #_ 2]}
                {:process 0, :type :info, :f :write, :value nil,
                 :exception {:via [{:type java.io.IOException, :at [app.client$put invoke "client.clj" 10]}]
                             :data #object[java.lang.Object 0x5e "x"], :pattern #"\\d+\\"\\."}
                 :clock-offsets {"n1" 0.262, "n2" ##NaN}}
                """;

        HistoryFile file = read(HistoryFormat.EDN, edn);

        assertThat(file.lines()).containsExactly(1, 2);
        assertThat(file.history().events().getFirst().value())
                .isEqualTo(List.of(
                        "a",
                        "\n",
                        "1/3",
                        new BigDecimal("-0.5"),
                        new BigDecimal("1e3"),
                        new BigInteger("99999999999999999999"),
                        "sym/bol",
                        List.of(1L),
                        "2026"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            EDN   | [{:process 0, :type :invoke, :f :read}%n {:process 0, :type :ok, :f :read,%n :value 1}]
            EDN   | ({:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value 1})
            EDN   | {:process 0,%n :type :invoke, :f :read}%n{:process 0, :type :ok, :f :read, :value 1}
            JSONL | [{"process":0,"type":"invoke","f":"read"},%n{"process":0,"type":"ok","f":"read","value":1}]
            JSONL | {%n"process":"0",%n"type":"invoke","f":"read"}%n{"process":0.0,"type":"ok","f":"read","value":1.0}
            JEPSEN_LOG | 0\t:invoke\t:read\tnil%n0\t:ok\t:read\t1
            """)
    void eventsMayStandInOneVectorOrOnSeveralLines(HistoryFormat format, String text) throws IOException {
        String history = text.replace("%n", "\n").replace("\\t", "\t");
        for (String file : List.of(history, "\uFEFF" + history, history.replace("\n", "\r\n") + "\r\n")) {
            assertThat(read(format, file).history().operations())
                    .singleElement()
                    .satisfies(read -> assertThat(read.completion().value()).isEqualTo(1L));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            EDN   | [{:process 0, :type :invoke, :f :read}%n{:process 1, :type :invoke, :f :read}   | 2: expected another event or ]
            EDN   | {:process 0, :type :invoke, :f :read}%n{:process 0,%n:type :done, :f :read}     | 2: expected the type
            EDN   | {:process 0, :type :invoke, :f :read}%n{:process 0,%n:type 1x, :f :read}        | 3: expected a value in column 7
            EDN   | [{:process 0, :type :invoke, :f :read}]%n3                                      | 2: expected
            JSONL | [{"process":0,"type":"invoke","f":"read"}%n{"process":1}]                       | 2: expected , or ]
            JSONL | [{"process":0,"type":"invoke","f":"read"}                                       | 1: expected , or ]
            """)
    void errorInHistoryOfSeveralLinesNamesItsLine(HistoryFormat format, String text, String message) {
        assertThatThrownBy(() -> read(format, text.replace("%n", "\n"))).hasMessageStartingWith("some.file:" + message);
    }

    @Test
    void compressedAndWideFilesAreReadLikePlainOnes() throws IOException {
        String history = "{:process 0, :type :invoke, :f :write, :value \"ä\"}\n";
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(history.getBytes(StandardCharsets.UTF_8));
        }
        for (byte[] bytes :
                List.of(compressed.toByteArray(), ("\uFEFF" + history).getBytes(StandardCharsets.UTF_16LE))) {
            assertThat(HistoryFormat.EDN
                            .read("f", new ByteArrayInputStream(bytes))
                            .history()
                            .events())
                    .singleElement()
                    .satisfies(event -> assertThat(event.value()).isEqualTo("ä"));
        }
    }

    @Test
    void logOfTodaysJepsenHasMessagesOfSeveralLines() throws IOException {
        String log = """
                2026-01-02 13:46:46,900{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:
                {:concurrency 5
                 :ops ({:type :ok, :f :read})}
                2026-01-02 13:46:47,100{GMT}\tINFO\t[jepsen node n1] jepsen.util: Waiting for n1
                2026-01-02 13:46:47,969{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t1
                \033[32mINFO\t[jepsen worker 0] jepsen.print: 0\t:ok\t:write\t1\033[0m
                INFO [2026-01-02 13:46:47,970] jepsen worker 0 - jepsen.util 0\t:invoke\t:read\tnil
                """;

        assertThat(read(HistoryFormat.JEPSEN_LOG, log).lines()).containsExactly(5, 6, 7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            :timed-out                                  | timed-out
            Read from 10.0.0.1:2379 timed out: "n1      | Read from 10.0.0.1:2379 timed out: "n1
            [:unavailable 14]                           | [unavailable, 14]
            """)
    void reasonAfterTheValueOfALogMayBeAnyText(String written, String error) throws IOException {
        String log = "0\t:invoke\t:cas\t[1 2]\n0\t:info\t:cas\t[1 2]\t" + written + "\n";

        assertThat(read(HistoryFormat.JEPSEN_LOG, log).history().events().getLast())
                .isEqualTo(new Event(-1, 0, EventType.INFO, "cas", null, List.of(1L, 2L), error));
    }

    @Test
    void accentMayBeACharacterOfItsOwn() throws IOException {
        String accented = "caf" + "e\u0301";

        assertThat(read(HistoryFormat.JEPSEN_LOG, "0 :invoke :write " + accented)
                        .history()
                        .events())
                .containsExactly(new Event(-1, 0, EventType.INVOKE, "write", null, accented, null));
    }

    @Test
    void timeMayBeText() throws IOException {
        String history = "{\"time\":\"5\",\"process\":\"0\",\"type\":\"invoke\",\"f\":\"read\"}";

        assertThat(read(HistoryFormat.JSONL, history).history().events())
                .singleElement()
                .satisfies(event -> assertThat(event.timeNanos()).isEqualTo(5));
    }

    /** An invisible character is the cause of the error, but the reader of the message cannot see it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            00A0 | NO-BREAK SPACE
            0000 | NULL
            FEFF | ZERO WIDTH NO-BREAK SPACE
            001A | SUBSTITUTE
            """)
    void invisibleCharacterIsNamed(String code, String name) {
        String log = "0 :invoke" + (char) Integer.parseInt(code, 16) + ":read nil";

        assertThatThrownBy(() -> read(HistoryFormat.JEPSEN_LOG, log))
                .hasMessageEndingWith("with the invisible character U+" + code + " (" + name + ")");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            28B52FFD | zstd
            FD377A585A00 | xz
            425A68 | bzip2
            504B0304 | zip
            """)
    void fileWithAnotherCompressionIsRefused(String start, String compression) {
        byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex(start), 20);

        assertThatThrownBy(() -> HistoryFormat.EDN.read("f", new ByteArrayInputStream(bytes)))
                .hasMessage("f:1: expected text, or text compressed by gzip, but found " + compression
                        + ": decompress the file first");
    }

    @Test
    void binaryFileOfJepsenIsNotTheHistory() {
        byte[] bytes = "JEPSEN\0\0\0\1".getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> HistoryFormat.EDN.read("f", new ByteArrayInputStream(bytes)))
                .hasMessage("f:1: expected text, but found Jepsen's binary test file: use history.edn or jepsen.log of"
                        + " the same test");
    }

    /** Java treats U+2028 as the end of a line, but editors and Jepsen do not. */
    @Test
    void operationsThatALineSeparatorJoinsAreSeen() {
        String log = "INFO  jepsen.util - 0\t:invoke\t:read\tnil\u2028INFO  jepsen.util - 0\t:ok\t:read\t1\n";

        assertThatThrownBy(() -> read(HistoryFormat.JEPSEN_LOG, log)).hasMessageContaining("one operation in a line");
    }

    @Test
    void operationThatHasLostItsLoggerIsNotTakenForPartOfAMessage() {
        String log = "INFO  jepsen.core - Running test:\n {:concurrency 5}\nil - 0\t:ok\t:read\t3\n";

        assertThatThrownBy(() -> read(HistoryFormat.JEPSEN_LOG, log))
                .hasMessageStartingWith("some.file:3: expected a line");
    }

    @Test
    void pairsOfIndependentTestsAreKeysAndValues() throws IOException {
        History pairs = read(HistoryFormat.EDN, """
                        {:process 0, :type :invoke, :f :write, :value [7 1]}
                        {:process 0, :type :info, :f :write, :value :timed-out}
                        {:process 1, :type :invoke, :f :read, :value [7 nil]}
                        {:process 1, :type :ok, :f :read, :value [7 1]}
                        """).history();

        assertThat(IndependentKeys.split(pairs).events())
                .extracting(Event::key, Event::value)
                .containsExactly(tuple("7", 1L), tuple("7", null), tuple("7", null), tuple("7", 1L));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{:process 0, :type :invoke, :f :cas, :value [7 1]}",
                "{:process 0, :type :invoke, :f :write, :value [7 1]}\n{:process 1, :type :invoke, :f :read, :value nil}",
                "{:process 0, :type :invoke, :f :read, :key 3, :value [7 nil]}"
            })
    void pairsOfOtherTestsAreValues(String edn) throws IOException {
        History history = read(HistoryFormat.EDN, edn).history();

        assertThat(IndependentKeys.split(history)).isSameAs(history);
    }

    @Test
    void bytesThatAreNoTextAreGarbled() {
        assertThatThrownBy(() ->
                        HistoryFormat.EDN.read("f", new ByteArrayInputStream(new byte[] {'\n', (byte) 0xff, 0})))
                .isInstanceOf(HistoryFormatException.class)
                .hasMessageContaining("f:2: expected text in UTF-8");
    }

    @Test
    void dataNestedTooDeeplyIsGarbledAndDoesNotOverflowTheStack() {
        assertThatThrownBy(() -> read(HistoryFormat.EDN, "[".repeat(100_000))).hasMessageContaining("nested at most");
        assertThatThrownBy(() -> read(HistoryFormat.EDN, "#a ".repeat(100_000))).hasMessageContaining("nested at most");
        assertThatThrownBy(() -> read(HistoryFormat.JSONL, "{\"a\":" + "[".repeat(100_000)))
                .isInstanceOf(HistoryFormatException.class);
    }

    private static HistoryFile read(HistoryFormat format, String text) throws IOException {
        return format.read("some.file", new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }
}
