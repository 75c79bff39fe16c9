package io.raftkv.server.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Location;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.StringReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Does what "Follow a put" in {@code debugging.md} says, through the interface that debuggers use. */
@Tag("slow")
@EnabledOnOs({OS.LINUX, OS.MAC})
class FollowAPutIT {

    /** Below the ports that the system and other tests choose. */
    private static final int BASE_PORT = 9_350;

    private static final int DEBUG_PORT = BASE_PORT + 6;

    /** How long the reader stays at each breakpoint. */
    private static final Duration READING = Duration.ofSeconds(Long.getLong("raftkv.breakpoint.seconds", 0));

    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| (\\d+) \\| `(\\w+)\\.(\\w+)` \\| `(.+?)` \\| (.+?) \\| `(\\w+)`");

    /** A row of the manual's table. */
    private record Stop(int number, String type, String method, String line, String threads, String variable) {}

    @TempDir
    static Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killProcesses() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    /** The second time, the servers have the data of the first. */
    @RepeatedTest(2)
    void putHitsTheBreakpointsOfTheManualInTheirOrder() throws Exception {
        Path output = directory.resolve("output");
        Process cluster = start(command(
                        "../bin/cluster",
                        "--debug=" + DEBUG_PORT,
                        "--base-port=" + BASE_PORT,
                        "--data-dir=" + directory.resolve("data"))
                .redirectOutput(output.toFile()));
        await().atMost(Duration.ofMinutes(5))
                .until(() -> !cluster.isAlive() || Files.readString(output).matches("(?s).*at the leader.*hello\n"));
        assertThat(cluster.isAlive()).as(Files.readString(output)).isTrue();
        VirtualMachine jvm = attach();
        setBreakpoints(jvm);
        assertThat(jvm.eventQueue().remove(3_000))
                .as("a breakpoint without a put")
                .isNull();

        Process put = start(command("sh", "-c", Files.readAllLines(output).getLast()));
        Map<Integer, String> seen = follow(jvm);
        jvm.dispose();

        assertThat(List.copyOf(seen.keySet()))
                .isIn(
                        List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13),
                        List.of(1, 2, 3, 4, 5, 6, 8, 7, 9, 10, 11, 12, 13));
        assertThat(seen.get(5)).matches("n\\d currentTerm=\\d+ votedFor=n\\d, leader of \\{n\\d=.*");
        assertThat(List.of(seen.get(6), seen.get(7), seen.get(8), seen.get(9), seen.get(10), seen.get(11)))
                .allSatisfy(text ->
                        assertThat(text).contains("put greeting hello").doesNotContainPattern("[=S{ ]-?\\d{12}"));
        assertThat(new String(put.getInputStream().readAllBytes(), UTF_8)).contains("OK");
        assertThat(Files.readString(output)).doesNotContain("no answer to a ping");
        cluster.destroy();
        assertThat(cluster.waitFor()).isZero();
    }

    private static VirtualMachine attach() throws Exception {
        var connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(candidate -> candidate.name().endsWith("SocketAttach"))
                .findFirst()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        arguments.get("hostname").setValue(LocalMember.HOST);
        arguments.get("port").setValue(Integer.toString(DEBUG_PORT));
        return connector.attach(arguments);
    }

    private static void setBreakpoints(VirtualMachine jvm) throws Exception {
        var rows = ROW.matcher(Files.readString(Path.of("../../raft-core/docs/debugging.md")));
        while (rows.find()) {
            var stop = new Stop(
                    Integer.parseInt(rows.group(1)),
                    rows.group(2),
                    rows.group(3),
                    rows.group(4),
                    rows.group(5),
                    rows.group(6));
            var whenLoaded = jvm.eventRequestManager().createClassPrepareRequest();
            whenLoaded.addClassFilter("*." + stop.type());
            enable(whenLoaded, stop);
            for (ReferenceType type : jvm.allClasses()) {
                if (type.name().endsWith("." + stop.type()) && type.isPrepared()) {
                    setBreakpoint(type, stop);
                }
            }
        }
    }

    private static void setBreakpoint(ReferenceType type, Stop stop) throws Exception {
        String module = type.name().startsWith("io.raftkv.raft.") ? "../../raft-core" : "..";
        var source =
                Files.readAllLines(Path.of(module, "src/main/java", type.name().replace('.', '/') + ".java"));
        Location location = type.allLineLocations().stream()
                .filter(at -> at.method().name().equals(stop.method())
                        && source.get(at.lineNumber() - 1).contains(stop.line()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no such line: " + stop));
        enable(type.virtualMachine().eventRequestManager().createBreakpointRequest(location), stop);
    }

    private static void enable(EventRequest request, Stop stop) {
        request.putProperty(Stop.class, stop);
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD); // toString may need a lock of another thread
        request.enable();
    }

    /** What the debugger shows at each breakpoint, in the order of their first hits. */
    private static Map<Integer, String> follow(VirtualMachine jvm) throws Exception {
        var seen = new LinkedHashMap<Integer, String>();
        while (!seen.containsKey(13)) {
            var events = jvm.eventQueue().remove(Duration.ofMinutes(5).toMillis());
            assertThat(events).as("a breakpoint after %s", seen).isNotNull();
            for (var event : events) {
                var stop = (Stop) event.request().getProperty(Stop.class);
                if (event instanceof ClassPrepareEvent loaded) {
                    setBreakpoint(loaded.referenceType(), stop);
                } else if (event instanceof BreakpointEvent hit && !seen.containsKey(stop.number())) {
                    event.request().disable();
                    assertThread(stop, hit.thread().name());
                    seen.put(stop.number(), textOf(stop.variable(), hit.thread()));
                    System.out.println(stop.number() + " on " + hit.thread().name() + ": " + seen.get(stop.number()));
                    jvm.suspend();
                    Thread.sleep(READING);
                    jvm.resume();
                }
            }
            events.resume();
        }
        return seen;
    }

    private static void assertThread(Stop stop, String thread) {
        assertThat(thread).as("the server's name at %s", stop).containsPattern("\\bn[123]\\b");
        String kind = thread.replaceAll("^n\\d/|-n\\d(-\\d+)+$", "");
        boolean isConsensusLoop = List.of(5, 6, 8, 9).contains(stop.number());
        assertThat(stop.threads() + (isConsensusLoop ? " `raft-consensus`" : ""))
                .as("%s", stop)
                .contains("`" + kind + "`");
    }

    private static String textOf(String name, ThreadReference thread) throws Exception {
        var frame = thread.frame(0);
        var local = frame.visibleVariableByName(name);
        var value = local != null
                ? frame.getValue(local)
                : frame.thisObject().getValue(frame.location().declaringType().fieldByName(name));
        if (!(value instanceof ObjectReference object)) {
            return value.toString();
        }
        var toString = object.referenceType()
                .methodsByName("toString", "()Ljava/lang/String;")
                .getFirst();
        var text = (StringReference)
                object.invokeMethod(thread, toString, List.of(), ObjectReference.INVOKE_SINGLE_THREADED);
        return text.value();
    }

    private static ProcessBuilder command(String... words) {
        var builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("raftkv_accept_old_build", "yes"); // never run Maven inside Maven
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    private Process start(ProcessBuilder command) throws IOException {
        processes.add(command.start());
        return processes.getLast();
    }
}
